package io.skep.api.control;

import io.skep.access.Access;
import io.skep.api.forwarding.ForwardedRequest;
import io.skep.audit.record.AuditRecordWriter;
import io.skep.audit.record.RecordDelivery.DeliveryException;
import io.skep.audit.record.RequestRecord;
import io.skep.model.NodeId;
import io.skep.transport.ControlException;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRequest;
import io.skep.transport.ControlRoutes;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The route by which nodes send the audit records of their API requests to the leader. */
public record AuditRecordsRoute(LocalManager manager, InstantSource clock) {
  public static final String PATH = "/control/v1/records";

  /** The status until an upgrade enables these records; older managers also respond with 404. */
  public static final int NOT_YET_SUPPORTED = 404;

  /** The sender's records, oldest first. */
  public record Records(List<RequestRecord> records) {}

  /** The response: the number of records that were committed to the event log. */
  public record Written(int records) {}

  public ControlRoutes routes() {
    return ControlRoutes.none().with("POST", PATH, Access.MEMBER, this::write);
  }

  private CompletionStage<HttpResponse> write(ControlRequest request) {
    if (!manager.isActiveLeader()) {
      request.discardBody();
      throw new ControlException(ForwardedRequest.NOT_LEADER, "this manager does not lead");
    }
    NodeId node = request.identity().node();
    AuditRecordWriter writer = new AuditRecordWriter(manager.view(), manager.commands(), clock);
    return request
        .json(Records.class)
        .thenCompose(
            sent ->
                writer
                    // false: the sender is not the leader itself
                    .accept(node, false, sent.records())
                    .thenApply(done -> ControlJson.ok(new Written(sent.records().size()))))
        .exceptionallyCompose(
            failure ->
                failure.getCause() instanceof DeliveryException undelivered
                    ? CompletableFuture.completedFuture(
                        ControlJson.error(
                            undelivered.isAwaitingUpgrade() ? NOT_YET_SUPPORTED : 503,
                            String.valueOf(undelivered.getMessage())))
                    : CompletableFuture.failedFuture(failure));
  }
}
