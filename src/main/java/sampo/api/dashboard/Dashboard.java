package sampo.api.dashboard;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import sampo.api.ClientAddress;
import sampo.api.MemberServices;
import sampo.api.http.AccessRules;
import sampo.api.http.Endpoint;
import sampo.api.http.Request;
import sampo.api.http.Response;
import sampo.api.http.Routes;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.Member;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;

/// The web page of a member, and the requests by which it gets its data. The requests have the
/// permissions of the user whose token is in their `Authorization` header. They are audited, but do
/// not count as load: the page would show its own polling.
public final class Dashboard {

  private static final String PAGE = "/dashboard";
  private static final String FILES = "/dashboard/";
  private static final String API = "/dashboard/api/";

  private final MemberContext member;
  private final MemberServices services;
  private final Reports reports;
  private final Session session;
  private final BrowserChecks checks;
  private final Map<String, Operation> operations;

  /// The files are read when somebody opens the page first.
  private static final class Files {
    static final PageFiles ALL = PageFiles.load();
  }

  /// A request of the page that is no report. Called on a thread for bulk reads.
  @FunctionalInterface
  private interface Operation {
    CompletionStage<? extends JsonElement> run(Request request, Caller caller);
  }

  public Dashboard(
      MemberContext member, MemberServices services, DashboardSettings settings, Reports reports) {
    this.member = member;
    this.services = services;
    this.reports = reports;
    this.session = new Session(member, services, settings.editableWithoutAuth());
    this.checks = new BrowserChecks(() -> knownHosts(settings), member.permissions()::areEnforced);
    var store = new StoreReads(member, services.interceptor());
    var keys = new KeyPages(store);
    var values = new KeyValues(services, store, session::isEditable);
    var leases = new LeaseList(member, services);
    var users = new UserList(member.permissions(), services.interceptor());
    var undo = new UndoRequests(services, store, session::isEditable);
    this.operations =
        Map.ofEntries(
            operation("login", session::login),
            operation("session", (_, caller) -> session.describe(caller)),
            operation("members", (_, caller) -> now(members(caller))),
            operation("findings", new Findings(member, services.members()::list, reports)::all),
            operation("tree", keys::tree),
            operation("search", keys::search),
            operation("deleted", keys::deleted),
            operation("value", values::value),
            operation("history-of", values::history),
            operation("write", values::write),
            operation("moment", undo::moment),
            operation("undo", undo::undo),
            operation("users", (_, caller) -> users.all(caller)),
            operation("leases", (_, caller) -> leases.next(caller)));
  }

  private static Map.Entry<String, Operation> operation(String name, Operation operation) {
    return Map.entry(name, operation);
  }

  private static <J extends JsonElement> CompletionStage<J> now(J json) {
    return CompletableFuture.completedFuture(json);
  }

  private Stream<String> knownHosts(DashboardSettings settings) {
    var urls = services.members().list().stream().flatMap(m -> m.getClientURLsList().stream());
    return Stream.concat(
        settings.hosts().stream(),
        urls.map(url -> AccessRules.name(url.replaceFirst("^\\w+://", ""))));
  }

  /// Adds the paths of the page to other routes.
  public Routes below(Routes routes) {
    return routes
        .and("/", Endpoint.now(Dashboard::root))
        .and(PAGE, Endpoint.now(request -> Files.ALL.page(request)).getOrHead())
        .below(API, this::answer)
        .below(FILES, Endpoint.now(this::file).getOrHead());
  }

  /// Leads browsers to the page. Other programs get what etcd answers.
  private static Response root(Request request) {
    var accepted = request.headers().get(HttpHeaderNames.ACCEPT, "");
    boolean reads =
        request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
    return reads && accepted.contains("text/html") ? redirect("dashboard") : Response.notFound();
  }

  private static Response redirect(String to) {
    return new Response(
        HttpResponseStatus.FOUND,
        "text/plain; charset=utf-8",
        Unpooled.EMPTY_BUFFER,
        Map.of(HttpHeaderNames.LOCATION, to, HttpHeaderNames.VARY, "Accept"));
  }

  private Response file(Request request) {
    if (request.path().equals(FILES)) {
      return redirect("../dashboard");
    }
    var file = Files.ALL.file(request.path().substring(FILES.length()), request);
    return file == null ? Response.notFound() : file;
  }

  private CompletionStage<Response> answer(Request request) {
    var refusal = checks.refusal(request.headers());
    if (refusal != null) {
      return CompletableFuture.completedFuture(
          Answers.failure(HttpResponseStatus.FORBIDDEN, "FOREIGN_PAGE", refusal));
    }
    var name = request.path().substring(API.length());
    var operation = operations.getOrDefault(name, (_, caller) -> report(name, request, caller));
    var caller = caller(request);
    return CompletableFuture.supplyAsync(
            () -> operation.run(request, caller), member.bulkReadsOf(caller))
        .thenCompose(Function.identity())
        .thenApply(json -> Answers.json(request, json))
        .exceptionally(Answers::failure);
  }

  /// The user and the address of a request.
  private Caller caller(Request request) {
    var header = request.headers().get(HttpHeaderNames.AUTHORIZATION);
    var token = header == null ? null : header.replaceFirst("^Bearer ", "");
    return new Caller(member.bulkReads(), new Caller.Credentials(token, null))
        .from(ClientAddress.parse(request.headers().get(ClientAddress.HEADER)));
  }

  private JsonArray members(Caller caller) {
    return member
        .permissions()
        .read(
            caller,
            Reports.Readers.USERS::check,
            () -> {
              var all = new JsonArray();
              services.members().list().forEach(one -> all.add(json(one)));
              return all;
            });
  }

  private JsonObject json(Member one) {
    var urls = new JsonArray();
    one.getClientURLsList().forEach(urls::add);
    var json = new JsonObject();
    json.addProperty("id", Long.toHexString(one.getID()));
    json.addProperty("name", one.getName());
    json.add("clientUrls", urls);
    json.addProperty("learner", one.getIsLearner());
    json.addProperty("self", one.getID() == member.memberId());
    return json;
  }

  /// A report of this member, or of the one that the request names.
  private CompletionStage<JsonElement> report(String name, Request request, Caller caller) {
    var report = reports.find(name);
    if (report == null) {
      throw new Refusal(HttpResponseStatus.NOT_FOUND, "There is no report " + name + ".");
    }
    boolean isRoot =
        member
            .permissions()
            .read(
                caller,
                report.readers()::check,
                () -> member.permissions().of(caller).allowingStale().isRoot());
    return content(name, report, request.first("member"))
        .thenApply(
            json -> {
              if (!isRoot) {
                report.redaction().accept(json);
              }
              return json;
            });
  }

  private CompletionStage<JsonElement> content(String name, Reports.Report report, String whose) {
    long id = whose.isEmpty() ? member.memberId() : Long.parseUnsignedLong(whose, 16);
    if (id == member.memberId()) {
      return now(report.content().get());
    }
    if (services.members().list().stream().noneMatch(one -> one.getID() == id)) {
      throw new Refusal(HttpResponseStatus.NOT_FOUND, "There is no member " + whose + ".");
    }
    return reports
        .of(id, name)
        .handle(
            (json, failure) -> {
              if (failure != null) {
                throw EtcdError.TIMEOUT.exception();
              }
              if (json.isEmpty()) {
                throw new Refusal(
                    HttpResponseStatus.NOT_FOUND, "That member has no report " + name + ".");
              }
              return JsonParser.parseString(json.toStringUtf8());
            });
  }
}
