package io.skep.daemon.swarm;

import io.skep.api.control.RecordsRoute;
import io.skep.audit.record.RecordDelivery;
import io.skep.audit.record.RecordIntake;
import io.skep.audit.record.RequestRecord;
import io.skep.daemon.manager.ManagerSystem;
import io.skep.daemon.manager.SwarmManager;
import io.skep.entity.subscription.Undelivered;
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
public final class RecordsToLeader implements RecordDelivery {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final SwarmHost host;

  /** The manager that accepted the last records, which is tried first. */
  private String leader = "";

  public RecordsToLeader(SwarmHost host) {
    this.host = host;
  }

  @Override
  public void send(List<RequestRecord> records) throws InterruptedException {
    SwarmNode in =
        host.membership()
            .orElseThrow(() -> new Undelivered("this node is locked, or is starting", false));
    ManagerSystem own =
        in.manager().map(SwarmManager::system).filter(ManagerSystem::knowsItsSwarm).orElse(null);
    if (own != null && !own.view().current().allows(Feature.REQUEST_RECORDS)) {
      throw RecordIntake.held();
    }
    if (own != null && own.leads()) {
      write(in, own, records);
    } else {
      post(in, records);
    }
  }

  private static void write(SwarmNode in, ManagerSystem own, List<RequestRecord> records)
      throws InterruptedException {
    try {
      new RecordIntake(own.view(), own.commands(), in.context().clock())
          .accept(in.state().nodeId(), true, records)
          .toCompletableFuture()
          .get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new Undelivered("this manager could not write them: " + e.getMessage(), false);
    }
  }

  private void post(SwarmNode in, List<RequestRecord> records) throws InterruptedException {
    ControlClient client = in.context().client();
    List<String> managers = new ArrayList<>(in.state().managers());
    if (managers.remove(leader)) {
      managers.addFirst(leader);
    }
    String why = "no manager is known";
    for (String manager : managers) {
      try {
        new LeaderRequests(client)
            .first(
                List.of(manager),
                to ->
                    client.post(
                        to,
                        RecordsRoute.PATH,
                        new RecordsRoute.Records(records),
                        RecordsRoute.Written.class),
                PATIENCE);
        leader = manager;
        return;
      } catch (ControlException e) {
        if (e.status() == RecordsRoute.HELD) {
          throw RecordIntake.held();
        }
        why = "no leader takes them (" + e.getMessage() + ")";
      }
    }
    throw new Undelivered(why, false);
  }
}
