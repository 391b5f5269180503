package dev.vez.adapters.grpc.server;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.ports.api.Authentication;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.Route;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.telemetry.AuditLog;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The broker functions that the server exposes.
 *
 * @param authentication identifies the caller
 * @param useCases what callers can do
 * @param relay lets the leader of a cluster execute the calls
 * @param isOpen whether callers on other machines may use the broker without an API key
 * @param clusterNodes returns the number of nodes in the cluster; null on a standalone node
 * @param audit records administrative calls
 * @param version the version of this program
 */
public record BrokerApi(
    Authentication authentication,
    UseCases useCases,
    CallRelay relay,
    boolean isOpen,
    @Nullable IntSupplier clusterNodes,
    AuditLog audit,
    ProgramVersion version) {

  /** Reads a configuration entry from this node's replica of its group; rejected without one. */
  CompletionStage<Result<String>> localConfig(Caller caller, String key) {
    return Optional.ofNullable(relay.router().groupOf(Route.ofConfigKey(key)))
        .flatMap(useCases::of)
        .map(group -> group.config(caller).getConfig(key))
        .orElseGet(() -> Result.completed(new Rejection.LeaderUnknown()));
  }
}
