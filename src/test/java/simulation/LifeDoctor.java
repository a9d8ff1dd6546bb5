package simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import sampo.etcd.etcdserverpb.Member;
import sampo.monitoring.insight.ClusterDiagnosis;
import sampo.monitoring.insight.Contact;
import sampo.monitoring.insight.Diagnosis;
import sampo.monitoring.insight.Finding;
import sampo.monitoring.insight.Health;
import sampo.monitoring.insight.MemberSite;
import sampo.monitoring.insight.Silence;
import sampo.raft.MemberId;

/// Runs the shipped rules of `sampo doctor` on the reports of the members of a [Life], with the
/// endpoints of all machines. It stands in for `MemberReports` and `HealthChecks`.
final class LifeDoctor {

  private final Installation cluster;

  LifeDoctor(Installation cluster) {
    this.cluster = cluster;
  }

  List<Finding> findings() {
    var running = cluster.those(each -> each.respondsToClients());
    if (running.isEmpty()) {
      return List.of();
    }
    var reports = new HashMap<LifeHost, Health>();
    running.forEach(host -> reports.put(host, report(host)));
    // The first endpoint that responds lists the members.
    LifeHost first = cluster.life.pick(running);
    var answers = new ArrayList<ClusterDiagnosis.Answer>();
    var silent = new TreeMap<String, Silence>();
    for (Member listed : first.member.members.list()) {
      String id = Long.toHexString(listed.getID());
      LifeHost host = cluster.hosts.get(LifeDirectory.address(listed.getPeerURLs(0)));
      Health report = reports.get(host);
      if (report != null
          && report.id().equals(id)
          && report.cluster().equals(reports.get(first).cluster())) {
        answers.add(new ClusterDiagnosis.Answer(report, 0));
      } else {
        silent.put(
            listed.getName().isEmpty() ? id : listed.getName(),
            new Silence(id, report == null ? silence(host) : Silence.Kind.OTHER_CLUSTER, "silent"));
      }
    }
    var contacts =
        running.stream()
            .<Contact>map(host -> new Contact.Reporting(host.url.host(), reports.get(host)))
            .toList();
    return ClusterDiagnosis.result(answers, silent, contacts, false).findings();
  }

  private static Silence.Kind silence(LifeHost host) {
    if (host.isGone) {
      return Silence.Kind.NO_RESPONSE;
    }
    return host.startup != null && host.advice != null
        ? Silence.Kind.WAITS
        : Silence.Kind.NOT_RUNNING;
  }

  private static String hex(MemberId id) {
    return Long.toHexString(id.value());
  }

  private Health report(LifeHost host) {
    LifeMember member = host.member;
    var status = member.status;
    var names = new HashMap<String, String>();
    var urls = new HashMap<String, String>();
    var unheard = new ArrayList<String>();
    for (Member each : member.members.list()) {
      String id = Long.toHexString(each.getID());
      names.put(id, each.getName());
      urls.put(id, each.getPeerURLs(0));
      if (each.getID() != status.self().value() && !member.hears(new MemberId(each.getID()))) {
        unheard.add(id);
      }
    }
    var own = new Diagnosis(host.name);
    own.leader(status.leader() != null, List.of());
    if (member.hasLostData) {
      own.lostData();
    }
    return new Health(
        host.name,
        hex(status.self()),
        Long.toHexString(host.directory.clusterId),
        "",
        "",
        0,
        status.term(),
        status.leader() == null ? null : hex(status.leader()),
        status.commitIndex(),
        status.lastApplied(),
        names,
        status.voters().stream().map(LifeDoctor::hex).toList(),
        unheard,
        Map.of(),
        own.findings(),
        null,
        new Health.State(Long.MAX_VALUE, member.hasLostData, false),
        member.identity(),
        Map.of(),
        new MemberSite(
            MemberSite.Kind.SYSTEMD, "", "sampo", "", 0, "/etc/sampo/sampo.yml", true, "/data"),
        urls);
  }
}
