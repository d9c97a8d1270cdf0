package io.skep.api.backup;

import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.backup.LiveBackup;
import io.skep.journal.copy.CopyFailedException;
import io.skep.journal.raft.StoreFailedException;
import io.skep.model.Failures;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /skep/v1/backup}: streams an age-encrypted backup with all changes acknowledged
 * before the request. If no leader confirms that this manager is up to date, the request fails,
 * unless it allows stale data.
 */
public final class BackupRoute {
  /** A backup is retried, because the journal may delete a file while it is being copied. */
  private static final int MAX_ATTEMPTS = 3;

  private static final String STALE_HEADER = "X-Skep-Stale";

  private final SwarmLifecycle lifecycle;
  private final Supplier<Optional<LiveBackup>> backups;
  private final Runnable onSaved;
  private final ManagerGate gate;
  private final Executor blockingExecutor;

  /** {@code onSaved} runs when a client reports that it has stored a backup. */
  public BackupRoute(
      SwarmLifecycle lifecycle,
      Supplier<Optional<LiveBackup>> backups,
      Runnable onSaved,
      Executor blockingExecutor) {
    this.onSaved = onSaved;
    this.backups = backups;
    this.lifecycle = lifecycle;
    this.gate = new ManagerGate(lifecycle);
    this.blockingExecutor = blockingExecutor;
  }

  /** A backup first tries to catch up even if stale data is allowed, as that usually succeeds. */
  public void addTo(Router.Builder routes) {
    routes.post(
        "/skep/v1/backup",
        request ->
            ManagerGate.upToDate(lifecycle)
                .handleAsync(
                    (ignored, catchUpFailure) -> respond(request, catchUpFailure),
                    blockingExecutor));
    routes.post(
        "/skep/v1/backup/saved",
        _ ->
            CompletableFuture.runAsync(onSaved, blockingExecutor)
                .thenApply(_ -> ApiResponse.empty(204)));
  }

  /** {@code catchUpFailure} is null if this manager has caught up with the leader. */
  private ApiResponse respond(ApiRequest request, @Nullable Throwable catchUpFailure) {
    List<RecipientStanzaWriter> recipients = recipients(request);
    request.requireConnected(); // Starts watching for a disconnect.
    if (catchUpFailure == null) {
      return backupWithRetries(request, recipients);
    }
    Throwable cause = Failures.unwrap(catchUpFailure);
    if (request.headers().value(STALE_HEADER).filter("allowed"::equalsIgnoreCase).isEmpty()) {
      throw new ApiException(
          503,
          "no backup was made, as this manager may lack acknowledged changes (expected: a manager"
              + " in contact with the leader, or --allow-stale to save what this one has): "
              + (cause instanceof ApiException refusal ? refusal.message() : cause));
    }
    return backupWithRetries(request, recipients)
        .with(STALE_HEADER, "no leader has confirmed that this manager has all events");
  }

  private static List<RecipientStanzaWriter> recipients(ApiRequest request) {
    List<RecipientStanzaWriter> recipients = new ArrayList<>();
    for (JsonNode each : request.json().path("recipients")) {
      try {
        recipients.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(each.asText()));
      } catch (GeneralSecurityException | IllegalArgumentException e) {
        // The message omits the value, because it may be a private key sent by mistake.
        throw new ApiException(
            400,
            "recipient "
                + (recipients.size() + 1)
                + " is invalid (expected: a public key, age1...)");
      }
    }
    if (recipients.isEmpty()) {
      throw new ApiException(400, "recipients: none (expected: at least one public key, age1...)");
    }
    return recipients;
  }

  private synchronized ApiResponse backupWithRetries(
      ApiRequest request, List<RecipientStanzaWriter> recipients) {
    for (int attempt = 1; ; attempt++) {
      try {
        return tryBackup(request, recipients);
      } catch (IOException | CopyFailedException | StoreFailedException e) {
        if (attempt == MAX_ATTEMPTS) {
          String why =
              backups
                  .get()
                  .flatMap(backup -> backup.journal().databaseProblem())
                  .orElse(e.getMessage());
          throw new ApiException(503, "no backup was made: " + why);
        }
      }
    }
  }

  private ApiResponse tryBackup(ApiRequest request, List<RecipientStanzaWriter> recipients)
      throws IOException {
    request.requireConnected();
    var _ = gate.activeSwarm(); // throws if this node is not a manager
    LiveBackup.Result backupFile =
        backups
            .get()
            .orElseThrow(gate::notManagerError)
            .write(recipients, request::requireConnected);
    return ApiResponse.stream(
            200,
            Optional.of("application/octet-stream"),
            StreamConverters.fromInputStream(backupFile::bytes))
        .with("X-Skep-Events", Long.toString(backupFile.lastIndex()));
  }
}
