// The frame of the page: navigation, login, and the state of the cluster in one word.

import { api, base64OfText, clock, Command, login, tags, useEffect, useRef, useState, view } from "./lib.js";
import { summary, useMembers } from "./members.js";
import { Cluster } from "./cluster.js";
import { Load } from "./load.js";
import { Keys } from "./keys.js";
import { Watches } from "./watches.js";
import { Health } from "./health.js";
import { Users } from "./users.js";

const { a, button, div, form, h1, header, input, label, main, nav, p, span } = tags;

const VIEWS = { cluster: ["Cluster", Cluster], load: ["Load", Load], keys: ["Keys", Keys],
  watches: ["Watches and leases", Watches, "Watches"], health: ["Health", Health], users: ["Users", Users] };

// Whether a view has anything that the user may see.
const offers = (session, name) => ({ load: session.monitor, health: session.monitor, keys: !session.stale,
  watches: session.root || session.leases, users: session.root && !session.stale })[name] ?? true;

// Whether a user may read the leases depends on their keys, so only a request tells.
async function describe() {
  const session = await api("session");
  const leases = !session.root && !session.stale && await api("leases").then(() => true, () => false);
  return { ...session, leases };
}

// The links of the page have a key in base64, with its slashes escaped. Anything else is a name that somebody has typed.
function keyIn(text) {
  let decoded = text;
  try {
    decoded = decodeURIComponent(text);
    if (text === "new" || ((!text.includes("/") || text.endsWith("=")) && btoa(atob(decoded)) === decoded)) return decoded;
  } catch (typed) {
    // It has a percent sign of its own, or is no base64.
  }
  return base64OfText(decoded);
}

function useHash() {
  const read = () => location.hash.slice(1).split("/");
  const [parts, setParts] = useState(read());
  useEffect(() => {
    const changed = () => setParts(read());
    addEventListener("hashchange", changed);
    return () => removeEventListener("hashchange", changed);
  }, []);
  const name = Object.hasOwn(VIEWS, parts[0]) ? parts[0] : "cluster";
  const inside = parts[1] === "below" && parts.length > 2;
  const key = keyIn(parts.slice(inside ? 2 : 1).join("/"));
  return [name, inside ? { below: key } : { selected: key }];
}

function Login({ onDone }) {
  const [name, setName] = useState("");
  const [password, setPassword] = useState("");
  const [problem, setProblem] = useState();
  const submit = async (event) => {
    event.preventDefault();
    try {
      await login.as(name, password);
      onDone();
    } catch (failure) {
      setProblem(failure.message);
    }
  };
  return main({ class: "login" }, form({ onSubmit: submit },
    h1("Sampo"),
    p("This cluster knows its users. Log in as one of them."),
    problem && p({ class: "problem", role: "alert" }, problem),
    label("User", input({ name: "user", autocomplete: "username", required: true, autofocus: true, value: name,
      onInput: (event) => setName(event.target.value) })),
    label("Password", input({ name: "password", type: "password", autocomplete: "current-password", value: password,
      onInput: (event) => setPassword(event.target.value) })),
    button({ type: "submit", class: "main" }, "Log in")));
}

function State({ polled }) {
  if (polled.error) return span({ class: "tag bad", role: "status" }, "no connection");
  if (!polled.data) return null;
  const now = summary(polled.members);
  const [tone, word] = now.spare < 0 || !now.leader ? ["bad", "no quorum"]
    : now.answering < now.voters ? ["fair", `${now.answering} of ${now.voters} answer`] : ["good", "all answer"];
  return span({ class: "tag " + tone, role: "status" }, word);
}

// Why the member does not respond, with the command that ends its wait.
function Problem({ error, since }) {
  return div({ class: "problem", role: "alert" },
    p(error.message, since && ` What follows is from ${clock(since)}.`), view(Command, { text: error.command }));
}

function Page({ session, onLogout }) {
  const [name, place] = useHash();
  // A link to another branch opens the tree anew. Choosing a key leaves it as it is.
  const branch = useRef("");
  branch.current = place.below ?? branch.current;
  const polled = useMembers();
  const self = polled.members.find((m) => m.self);
  // The defaults of the flag and of the chart tell no clusters apart.
  const cluster = self?.report?.token?.replace(/^etcd-cluster(-k8s)?$/, "");
  const title = [VIEWS[name][0], self?.name ?? "Sampo", cluster].filter(Boolean).join(" – ");
  useEffect(() => { document.title = title; }, [title]);
  return [
    header(
      h1(a({ href: "#cluster" }, "Sampo")), view(State, { polled }),
      span({ class: "who" }, self && `at ${self.name}`,
        self?.report?.cluster && [" of cluster ", cluster && [tags.strong(cluster), " "], self.report.cluster],
        session.user && [` as ${session.user} `,
        button({ type: "button", onClick: onLogout }, "Log out")]),
      nav({ "aria-label": "Views" }, Object.entries(VIEWS).filter(([key]) => offers(session, key)).map(([key, [title, , short]]) =>
        a({ key, href: "#" + key, "aria-current": key === name ? "page" : undefined },
          short ? [short, span({ class: "rest" }, title.slice(short.length))] : title)))),
    main(
      polled.error && view(Problem, { error: polled.error, since: polled.data && polled.at }),
      session.stale && p({ class: "news", role: "status" }, "This member has no leader, so it has checked your password"
        + " alone. What it shows may be stale, and keys cannot be read until it has a leader and you log in again."),
      offers(session, name) ? view(VIEWS[name][1], { key: name + branch.current, polled, session, ...place })
        : p({ class: "empty" }, session.stale && session.root ? "This view needs a leader."
          : "Your user has no permission to see this view.")),
    tags.footer(session.authentication ? `Sampo ${session.sampoVersion}, etcd API ${session.version}`
      : `Sampo ${session.sampoVersion}, etcd API ${session.version}. Authentication is off: everybody who reaches this port sees this page`
        + (session.editable ? ", and may change keys." : ", which only reads.")),
  ];
}

function App() {
  const [session, setSession] = useState();
  const [locked, setLocked] = useState(false);
  const [problem, setProblem] = useState();
  const start = async () => {
    setProblem(undefined);
    try {
      setSession(await describe());
      setLocked(false);
    } catch (failure) {
      if (failure.status !== 401) { setProblem(failure); setTimeout(start, 2000); }
    }
  };
  useEffect(() => { login.needed = () => setLocked(true); start(); }, []);
  if (locked) return view(Login, { onDone: start });
  if (session) return view(Page, { session, onLogout: () => { login.end(); setSession(undefined); setLocked(true); } });
  return main(problem ? view(Problem, { error: problem }) : p({ class: "loading" }, "Loading …"));
}

const place = document.getElementById("page");
place.textContent = "";

// After an exception, parts of the page may no longer follow the cluster. So none of it stays, and the notice needs no preact.
function fail(cause) {
  const element = (tag, properties, ...children) => {
    const made = Object.assign(document.createElement(tag), properties);
    made.append(...children);
    return made;
  };
  document.body.replaceChildren(element("main", {}, element("div", { className: "problem", role: "alert" },
    element("p", {}, `This page has failed, and does not know the state of the cluster: ${cause}`),
    element("button", { onclick: () => { location.hash = ""; location.reload(); } }, "Load it again"))));
  preact.render(null, place);
}
// A browser also reports notices without an exception here, such as that of a late resize.
addEventListener("error", (event) => event.error && fail(event.error));
addEventListener("unhandledrejection", (event) => fail(event.reason));

preact.render(view(App), place);
