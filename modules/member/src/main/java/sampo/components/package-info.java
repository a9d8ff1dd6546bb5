/// The components of a member and their configuration ([NodeConfig]). [MemberComponents] exist
/// before the actors start, [MemberActors] is the running actor system, and [CloseStack] closes
/// them in reverse order.
@NullMarked
package sampo.components;

import org.jspecify.annotations.NullMarked;
