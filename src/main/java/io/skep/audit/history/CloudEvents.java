package io.skep.audit.history;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.entity.cluster.Branch;
import io.skep.entity.cluster.Cluster;
import io.skep.journal.EventNames;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Optional;

/**
 * Wraps events in the JSON envelope of CloudEvents 1.0.
 *
 * @param source identifies the swarm, as in {@code /skep/swarms/ID}
 * @param branches the points at which a restore or a forced new cluster forked the log, oldest
 *     first. Indexes may be reused after a fork, so each branch gets its own source
 */
public record CloudEvents(String source, List<Branch> branches) {
  public static final String EVENT_MEDIA_TYPE = "application/cloudevents+json";
  public static final String BATCH_MEDIA_TYPE = "application/cloudevents-batch+json";

  private static final String SOURCE_PREFIX = "/skep/swarms/";

  public static CloudEvents of(SwarmView view) {
    Versioned<Cluster> cluster = view.cluster();
    return cluster == null
        ? new CloudEvents(SOURCE_PREFIX, List.of())
        : new CloudEvents(SOURCE_PREFIX + cluster.value().id(), cluster.value().branches());
  }

  /** Returns an ID for the event with this index that is unique across all branches. */
  public String uniqueId(long index) {
    return branchOf(index).map(branch -> branch + "-").orElse("") + index;
  }

  private Optional<String> branchOf(long index) {
    return branches.reversed().stream()
        .filter(branch -> branch.after() < index)
        .map(Branch::id)
        .findFirst();
  }

  public ObjectNode wrap(LoggedEvent event) {
    return wrap(event, EventJson.of(event));
  }

  public ObjectNode wrap(LoggedEvent event, ObjectNode data) {
    Object body = event.recorded().event();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("specversion", "1.0");
    json.put("id", Long.toString(event.index()));
    json.put("source", source + branchOf(event.index()).map(id -> "/branches/" + id).orElse(""));
    json.put("type", "io.skep." + EventNames.of(body) + ".v" + EventNames.version(body));
    json.put("subject", event.kind() + "/" + event.id());
    json.put("time", event.recorded().meta().time().toString());
    json.put("datacontenttype", "application/json");
    json.set("data", data);
    return json;
  }
}
