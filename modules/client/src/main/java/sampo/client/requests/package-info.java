/// The requests of a client, and what their responses show. Not for applications.
///
/// | type | what it does |
/// |---|---|
/// | `ClientRequest`, `Route` | an encoded request; the choice of its member |
/// | `InFlightLimit` | the requests that wait for their turn |
/// | `ClientWriter` | the numbers of writes that may be sent again |
/// | `HistoryChanges`, `SeenHistory` | the signs of a restore, for a client and for a watch |
/// | `Updates` | a run of a watch |
@NullMarked
package sampo.client.requests;

import org.jspecify.annotations.NullMarked;
