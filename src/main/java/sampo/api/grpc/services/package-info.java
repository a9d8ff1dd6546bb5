/// etcd's gRPC services: one class for each, which says which handler serves which method.
@NullMarked
package sampo.api.grpc.services;

import org.jspecify.annotations.NullMarked;
