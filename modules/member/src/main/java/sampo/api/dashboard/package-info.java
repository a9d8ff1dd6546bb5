/// The web page of a member, at `/dashboard` of its client port (docs/guides/dashboard.md).
///
/// - [Dashboard]: the paths of the page
/// - `PageFiles`: the files that a browser loads, from this program and from the libraries of the
///   page
/// - `BrowserChecks`: refuses requests that another web page has caused
/// - [Reports]: what a member says about itself, and who may read it
/// - `Session`: the user of the page
/// - `KeyPages`, `KeyValues`, `KubernetesObject`: the tree of keys, and one key
/// - `StoreReads`: the reads of the store that etcd's API has no request for
/// - `LeaseList`, [WatcherList]: the leases that end next, and the slowest watchers
/// - `UserList`: the users and roles
/// - `Answers`: JSON responses, and the errors of the services as such
@NullMarked
package sampo.api.dashboard;

import org.jspecify.annotations.NullMarked;
