// The view Users: the users with their roles, and the roles with their permissions.

import { api, Pending, Range, Section, Table, tags, usePolled, view, visible } from "./lib.js";

const { div, span, strong } = /** @type {Record<string, (...content: unknown[]) => unknown>} */ (tags);

/** @typedef {{name: string, roles: string[]}} User */
/** @typedef {{name: string, permissions: {type: "READ" | "WRITE" | "READWRITE"}[]}} Role */

const TYPES = { READ: "read", WRITE: "write", READWRITE: "read and write" };

const name = (/** @type {User | Role} */ one) => strong(visible(one.name));
const none = () => span({ class: "note" }, "none");

/** @param {Role} role */
function permissions(role) {
  if (role.name === "root") return "everything";
  return role.permissions.length ? role.permissions.map((one) => div(`${TYPES[one.type]} `, view(Range, { of: one }))) : none();
}

/** @param {{session: {authentication: boolean}}} props */
export function Users({ session }) {
  const polled = usePolled(() => api("users"), "users");
  if (!polled.data) return view(Pending, { of: polled, what: "the users" });
  return div(
    view(Section, { title: "Users", note: !session.authentication && "without effect: authentication is off" },
      view(Table, { label: "Users", rows: polled.data.users, empty: "There is no user. Add one with sampo user add.",
        columns: [{ name: "User", of: name },
          { name: "Roles", wide: true, of: (/** @type {User} */ user) => user.roles.map(visible).join(", ") || none() }] })),
    view(Section, { title: "Roles" },
      view(Table, { label: "Roles", rows: polled.data.roles, empty: "There is no role. Add one with sampo role add.",
        columns: [{ name: "Role", of: name }, { name: "Permissions", wide: true, of: permissions }] })));
}
