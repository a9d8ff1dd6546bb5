package helm

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Returns the variables of a member, as the kubelet expands them. A name that occurs twice is an error, as in Helm 4.
func variables(t *testing.T, values string) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, variable := range statefulSet(t, values).Spec.Template.Spec.Containers[0].Env {
		if _, twice := found[variable.Name]; twice {
			t.Errorf("%s: %s occurs twice", values, variable.Name)
		}
		if variable.ValueFrom != nil {
			variable.Value = "<" + variable.ValueFrom.FieldRef.FieldPath + ">"
		}
		for name, value := range found {
			variable.Value = strings.ReplaceAll(variable.Value, "$("+name+")", value)
		}
		found[variable.Name] = variable.Value
	}
	return found
}

func TestValuesBecomeTheVariablesOfTheMembers(t *testing.T) {
	const backups = "backups: {url: 's3://b/p'}"
	for values, wanted := range map[string]map[string]string{
		"{}":    {"ETCD_AUTO_RESTORE": "", "ETCD_INITIAL_SNAPSHOT_IDENTITY": ""},
		backups: {"ETCD_AUTO_RESTORE": "true", "ETCD_INITIAL_SNAPSHOT_IDENTITY": "/secrets/identity/identity"},
		backups + "\nrecovery: {automatic: false}":                                   {"ETCD_AUTO_RESTORE": ""},
		backups + "\nextraEnvVars: [{name: ETCD_INITIAL_CLUSTER_STATE, value: new}]": {"ETCD_AUTO_RESTORE": ""},
		backups + "\nrecovery: {restoreTo: 1000000123, timeline: '1e5'}": {
			"ETCD_INITIAL_SNAPSHOT_TO": "1000000123", "ETCD_INITIAL_SNAPSHOT_TIMELINE": "1e5"},
		backups + "\nrecovery: {restoreTo: 2030-01-01T14:01:00Z}": {"ETCD_INITIAL_SNAPSHOT_TO": "2030-01-01T14:01:00Z"},
		"backups: {url: 's3://b', interval: 1h, keepDaily: 0, delete: false, recipient: [" + recipient + ", " + recipient + "]}": {
			"ETCD_BACKUP_INTERVAL": "1h", "ETCD_BACKUP_KEEP_DAILY": "0", "ETCD_BACKUP_DELETE": "false",
			"ETCD_BACKUP_RECIPIENT": recipient + "," + recipient},
		"recovery: {continueFrom: my-sampo-2@ab, resetRootPassword: true}": {
			"ETCD_CONTINUE_FROM": "my-sampo-2@ab", "SAMPO_RESET_ROOT_PASSWORD": "true"},
		"recovery: {continueFrom: 'my-sampo-2@ab:ignore-silent:accept-loss'}": {
			"ETCD_CONTINUE_FROM": "my-sampo-2@ab:ignore-silent:accept-loss"},
		backups + "\nrecovery: {restoreTo: 5, acceptLoss: true}": {"ETCD_INITIAL_SNAPSHOT_ACCEPT_LOSS": "true"},
		`extraEnvVars: [{name: WHERE, value: "$(MY_STS_NAME) $(MY_POD_NAME) $(MY_POD_IP)"}]`: {
			"WHERE": "my-sampo <metadata.name> <status.podIP>"},
		"recovery: {declaredAt: '2030-01-01T14:01:00+01:00'}": {
			"ETCD_INITIAL_SNAPSHOT_DECLARED_AT": "2030-01-01T14:01:00+01:00"},
		`extraEnvVars: [{name: LEVEL, value: warn}, {name: ETCD_LOG_LEVEL, value: $(LEVEL)},
  {name: ETCD_LISTEN_METRICS_URLS, value: "$(ETCD_LISTEN_METRICS_URLS),http://:1"},
  {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]`: {
			"ETCD_LOG_LEVEL": "warn", "ETCD_LISTEN_METRICS_URLS": "http://0.0.0.0:9090,http://:1", "ETCD_NAME": "<metadata.name>"},
		`extraEnvVars: "- {name: ETCD_LOG_LEVEL, value: {{ .Release.Name }}}"`: {"ETCD_LOG_LEVEL": "my"},
	} {
		found := variables(t, values)
		for name, value := range wanted {
			if found[name] != value {
				t.Errorf("%s: %s is %q instead of %q", values, name, found[name], value)
			}
		}
	}
}

func TestTheProductionValuesHaveTheProtectionsOfInit(t *testing.T) {
	file, err := os.ReadFile(folder + "/values-production.yaml")
	if err != nil {
		t.Fatal(err)
	}
	unencrypted := strings.Replace(string(file), `url: ""`, "url: s3://b/p", 1)
	for _, values := range []string{string(file), unencrypted, "backups: {required: true, url: /b, recipient: " + recipient + "}"} {
		if _, err := render(t, values); err == nil || !strings.Contains(err.Error(), "backups.required needs") {
			t.Errorf("without encrypted backups: %v", err)
		}
	}
	found := variables(t, strings.Replace(unencrypted, `recipient: ""`, "recipient: "+recipient, 1))
	template, err := os.ReadFile(checkout + "modules/cli/src/main/resources/init/cluster.yml")
	if err != nil {
		t.Fatal(err)
	}
	found["ETCD_AUTH_ROOT_PASSWORD_FILE"] = found["ETCD_ROOT_PASSWORD_FILE"] // the image's name for it
	for _, line := range strings.Split(string(template), "\n") {
		flag, wanted, isSetting := strings.Cut(strings.TrimSpace(line), ": ")
		value := found["ETCD_"+strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))]
		if isSetting && flag[0] != '#' && (value == "" || value != wanted && !strings.ContainsAny(wanted, "/%")) {
			t.Errorf("%s is %q, and %s with sampo init", flag, value, wanted)
		}
	}
}

// "helm upgrade --reuse-values" renders the chart with the defaults of the installed one.
func TestTheDefaultsOfReleasedChartsSuffice(t *testing.T) {
	for _, backups := range []any{nil, map[string]any{"url": "s3://b", "continuous": true}} {
		loaded := load(t)
		delete(loaded.Values, "recovery")
		delete(loaded.Values["pdb"].(map[string]any), "unhealthyPodEvictionPolicy")
		if delete(loaded.Values, "backups"); backups != nil {
			loaded.Values["backups"] = backups
		}
		capabilities := chartutil.DefaultCapabilities.Copy()
		capabilities.KubeVersion.Version = "v1.27.0-eks-1"
		values, err := chartutil.ToRenderValues(loaded, parse(t, "networkPolicy: {allowExternalEgress: false}"),
			chartutil.ReleaseOptions{Name: "my", Namespace: "space"}, capabilities)
		if err != nil {
			t.Fatal(err)
		}
		files, err := engine.Render(loaded, values)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(files["sampo/templates/statefulset.yaml"], "ETCD_AUTO_RESTORE") != (backups != nil) {
			t.Errorf("%v: %s", backups, files["sampo/templates/statefulset.yaml"])
		}
		if budget := files["sampo/templates/pdb.yaml"]; !strings.Contains(budget, "unhealthyPodEvictionPolicy: AlwaysAllow") {
			t.Errorf("a cluster without a quorum blocks drains: %s", budget)
		}
	}
}

func TestLongNamesFitACronJobAndStayApart(t *testing.T) {
	names := map[string]bool{}
	for _, name := range []string{"payments-coordination-prod-eu-west-1-sampo", "payments-coordination-prod-eu-west-2-sampo"} {
		objects, err := render(t, "{disasterRecovery: {enabled: true}, fullnameOverride: "+name+"}")
		if err != nil {
			t.Fatal(err)
		}
		for key := range maps.Keys(objects) {
			if job, is := strings.CutPrefix(key, "CronJob/"); is && len(job) <= 52 {
				names[job] = true
			}
		}
	}
	if len(names) != 2 {
		t.Errorf("the valid names are %v", names)
	}
}

func TestPodsPreferDifferentZones(t *testing.T) {
	for values, wanted := range map[string]bool{"{}": true, "podAntiAffinityPreset: hard": true, everything: false} {
		terms := statefulSet(t, values).Spec.Template.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution
		if slices.ContainsFunc(terms, func(term core.WeightedPodAffinityTerm) bool {
			return term.PodAffinityTerm.TopologyKey == core.LabelTopologyZone
		}) != wanted {
			t.Errorf("%s: %v", values, terms)
		}
	}
}

func TestTheNetworkPolicyOpensTheWayToTheBucket(t *testing.T) {
	secret := &core.Secret{ObjectMeta: meta.ObjectMeta{Name: "s3", Namespace: "space"},
		Data: map[string][]byte{"AWS_ENDPOINT_URL": []byte("http://store:9000\n")}}
	for backups, wanted := range map[string][]int{
		"{}":                                  nil,
		"{url: 's3://b'}":                     {80},
		"{url: 's3://b', existingSecret: s3}": {9000},
		"{url: 's3://b', existingSecret: s3, endpoint: 'https://[::1]:8333/path'}": {8333},
		"{url: 's3://b', existingSecret: other, endpoint: 'http://store'}":         {80},
	} {
		objects, err := render(t, "{networkPolicy: {allowExternalEgress: false}, backups: "+backups+"}", secret)
		if err != nil {
			t.Fatal(err)
		}
		var ports []int
		for _, rule := range objects["NetworkPolicy/my-sampo"].(*networking.NetworkPolicy).Spec.Egress[2:] {
			ports = append(ports, rule.Ports[0].Port.IntValue())
		}
		if !slices.Equal(ports, wanted) {
			t.Errorf("%s: the ports %v instead of %v", backups, ports, wanted)
		}
	}
}
