package sampo.tools.init;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The arguments of `sampo init`, which its flags describe. Null means that one is not given.
///
/// @param users the clients whose certificates name them as a user
/// @param passwordClients the clients whose certificates name no user
public record InitRequest(
    Path directory,
    List<Machine> machines,
    @Nullable String name,
    @Nullable String backups,
    Map<String, String> variables,
    List<String> users,
    List<String> passwordClients,
    boolean renew,
    Duration validity,
    @Nullable Path caCertificate,
    @Nullable Path caKey,
    @Nullable CaStep caStep,
    @Nullable Path rootPassword) {}
