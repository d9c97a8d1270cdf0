package io.skep.daemon.swarm;

import io.skep.api.control.AuditRecordsRoute;
import io.skep.audit.record.AuditRecordWriter;
import io.skep.audit.record.RecordDelivery;
import io.skep.audit.record.RequestRecord;
import io.skep.daemon.manager.ManagerSystem;
import io.skep.daemon.manager.SwarmManager;
import io.skep.model.Feature;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends this node's audit records of API requests to the leader. Not thread-safe. */
public final class AuditRecordSender implements RecordDelivery {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final SwarmHost host;

  /** The manager that accepted the last records, which is tried first. */
  private String lastAcceptingManager = "";

  public AuditRecordSender(SwarmHost host) {
    this.host = host;
  }

  @Override
  public void send(List<RequestRecord> records) throws InterruptedException {
    SwarmNode node =
        host.runningNode()
            .orElseThrow(() -> new DeliveryException("this node is locked, or is starting", false));
    ManagerSystem localManager =
        node.manager().map(SwarmManager::system).filter(ManagerSystem::hasLoadedSwarm).orElse(null);
    if (localManager != null && !localManager.view().current().supports(Feature.REQUEST_RECORDS)) {
      throw AuditRecordWriter.awaitingUpgrade();
    }
    if (localManager != null && localManager.isActiveLeader()) {
      writeLocally(node, localManager, records);
    } else {
      post(node, records);
    }
  }

  private static void writeLocally(
      SwarmNode node, ManagerSystem localManager, List<RequestRecord> records)
      throws InterruptedException {
    try {
      new AuditRecordWriter(localManager.view(), localManager.commands(), node.context().clock())
          .accept(node.state().nodeId(), true, records) // True: the sender is the leader itself.
          .toCompletableFuture()
          .get(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new DeliveryException("this manager could not write them: " + e.getMessage(), false);
    }
  }

  private void post(SwarmNode node, List<RequestRecord> records) throws InterruptedException {
    ControlClient client = node.context().client();
    List<String> managers = new ArrayList<>(node.state().managers());
    if (managers.remove(lastAcceptingManager)) {
      managers.addFirst(lastAcceptingManager);
    }
    String reason = "no manager is known";
    for (String manager : managers) {
      try {
        new LeaderRequests(client)
            .firstResponse(
                List.of(manager),
                to ->
                    client.post(
                        to,
                        AuditRecordsRoute.PATH,
                        new AuditRecordsRoute.Records(records),
                        AuditRecordsRoute.Written.class),
                REQUEST_TIMEOUT);
        lastAcceptingManager = manager;
        return;
      } catch (ControlException e) {
        if (e.status() == AuditRecordsRoute.NOT_YET_SUPPORTED) {
          throw AuditRecordWriter.awaitingUpgrade();
        }
        reason = "no leader takes them (" + e.getMessage() + ")";
      }
    }
    throw new DeliveryException(reason, false); // False: a fault, not a wait for an upgrade.
  }
}
