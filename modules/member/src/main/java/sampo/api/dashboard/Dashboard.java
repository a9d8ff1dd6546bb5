package sampo.api.dashboard;

import com.google.gson.JsonElement;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.api.ClientAddress;
import sampo.api.MemberServices;
import sampo.api.http.AccessRules;
import sampo.api.http.Endpoint;
import sampo.api.http.Request;
import sampo.api.http.Response;
import sampo.api.http.Routes;
import sampo.remedy.Supervisor;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;

/// The web page of a member, and the requests by which it gets its data. The requests have the
/// permissions of the user whose token is in their `Authorization` header, or else of the user of
/// their client certificate. They are audited, but do not count as load: the page would show its
/// own polling.
public final class Dashboard {

  /// The code of the error with which a member that has not started responds.
  public static final String WAITING = "WAITING";

  private static final String PAGE = "/dashboard";
  private static final String FILES = "/dashboard/";
  private static final String API = "/dashboard/api/";

  /// The operations that, like the reports, need only a certificate. The others show or change
  /// data. For them it counts only by a setting, because a proxy with one may send none of its
  /// headers.
  private static final Set<String> DIAGNOSTICS = Set.of("session", "findings");

  private final boolean certificateOpensKeys;
  private final MemberContext member;
  private final MemberServices services;
  private final ReportRequests reports;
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
    this.certificateOpensKeys = settings.certificateOpensKeys();
    this.member = member;
    this.services = services;
    this.reports = new ReportRequests(member, services.members()::list, reports);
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
        .below(FILES, Endpoint.now(Dashboard::file).getOrHead());
  }

  /// The page of a member that has not started. All other requests fail with the reason.
  ///
  /// @param text the reason for other requests than those of the page and of `doctor`
  public static Endpoint whileWaiting(
      Supplier<Supervisor.Explained> reason, Supplier<String> text) {
    var status = HttpResponseStatus.SERVICE_UNAVAILABLE;
    return Endpoint.now(request ->
        switch (request.path()) {
          case "/" -> root(request);
          case PAGE -> Files.ALL.page(request);
          case String path when path.startsWith(API) -> Answers.waiting(reason.get());
          case String path when path.startsWith(FILES) -> file(request);
          default -> Response.failure(status, text.get());
        });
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

  private static Response file(Request request) {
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
    var operation =
        operations.getOrDefault(name, (_, caller) -> reports.get(name, request, caller));
    boolean isDiagnostic = DIAGNOSTICS.contains(name) || !operations.containsKey(name);
    var caller =
        caller(request, isDiagnostic || certificateOpensKeys ? certificateUser(request) : null);
    return CompletableFuture.supplyAsync(
            () -> operation.run(request, caller), member.bulkReadsOf(caller))
        .thenCompose(Function.identity())
        .thenApply(json -> Answers.json(request, json))
        .exceptionally(Answers::failure);
  }

  /// The user and the address of a request.
  private Caller caller(Request request, @Nullable String certificateUser) {
    var header = request.headers().get(HttpHeaderNames.AUTHORIZATION);
    var token = header == null ? null : header.replaceFirst("^Bearer ", "");
    return new Caller(member.bulkReads(), new Caller.Credentials(token, certificateUser))
        .from(ClientAddress.parse(request.headers().get(ClientAddress.HEADER)));
  }

  /// The user of a request without a token. The certificate of a reverse proxy stands for none of
  /// its clients, and one that names no user leads to the login form.
  private @Nullable String certificateUser(Request request) {
    var name = request.certificateUser();
    return name == null || !member.permissions().state().users().containsKey(name) ? null : name;
  }
}
