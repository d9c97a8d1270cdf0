package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.CauseChain;
import io.skep.audit.history.CauseReport;
import io.skep.audit.history.EventHistory;
import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.NodeId;
import io.skep.model.display.SecretMasking;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.FinishedLog;
import java.util.List;

/** Checks that {@code skep why} names a restore for what it has done, and not for anything else. */
final class RestoreWitness {
  private static final String RESTORED = "root restored the swarm: ";
  private static final int SAMPLES = 4;

  private final Past past;
  private final FinishedLog log;

  RestoreWitness(Past past, FinishedLog log) {
    this.past = past;
    this.log = log;
  }

  void check() {
    for (Restore restore : past.restores()) {
      SwarmView backup = past.after(restore.after());
      long done = restore.after() + 1;
      while (done < past.events().size()
          && past.event(done + 1).recorded().meta().equals(past.event(done).recorded().meta())) {
        done++;
      }
      for (NodeId node : backup.nodes().keySet()) {
        List<String> why = why("node", node.value(), done);
        assertThat(why.stream().anyMatch(line -> line.startsWith(RESTORED)))
            .as("why node %s, after event %d, names the restore: %s", node, done, why)
            .isEqualTo(restore.separated().contains(node) || isRestored(node, restore));
      }
      past.events().stream()
          .skip(done)
          .filter(event -> isMoved(event, restore))
          .limit(SAMPLES)
          .forEach(
              event ->
                  assertThat(why("task", event.id(), event.index()))
                      .as("why the task of event %d", event.index())
                      .anyMatch(line -> line.startsWith(RESTORED) && line.contains("-> down"))
                      .noneMatch(line -> line.contains("role manager -> worker")));
    }
  }

  /** Whether an earlier restore has separated the node, or added it and it has not yet reported. */
  private boolean isRestored(NodeId node, Restore later) {
    Node known = Past.node(past.after(later.after()), node);
    return known.description() == null
        || past.restores().stream()
            .anyMatch(it -> it.after() < later.after() && it.separated().contains(node));
  }

  /** Whether the event replaces a task that would still run without the restore. */
  private boolean isMoved(LoggedEvent event, Restore restore) {
    if (!(event.recorded().event() instanceof TaskEvent.TaskCreated made)
        || made.replaces() == null) {
      return false;
    }
    SwarmView backup = past.after(restore.after());
    SwarmView now = past.before(event.index());
    Task old = Past.task(backup, made.replaces());
    Node node = old == null ? null : Past.node(backup, old.nodeId());
    return node != null
        && node.isReady()
        && !node.isDrained()
        && old.isRunnable()
        && old.equals(Past.task(now, made.replaces()))
        && restore.separated().contains(old.nodeId());
  }

  /** Returns the causes that were given right after an event. */
  private List<String> why(String kind, String id, long index) {
    SwarmView now = past.after(index);
    EventHistory history = new FinishedLog(past.events().subList(0, (int) now.index())).history();
    List<LoggedEvent> chain = new CauseChain(history).chain(now, kind, id);
    return CauseReport.of(
            now, chain, each -> log.history().viewBefore(log.view(), each), SecretMasking.ON)
        .causes()
        .stream()
        .map(CauseReport.Line::text)
        .toList();
  }
}
