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
 * Puts events into the envelope of CloudEvents 1.0, in its JSON format.
 *
 * @param source the swarm, such as {@code /skep/swarms/ID}
 * @param branches those of its log, the oldest first. Each has a source of its own, so that
 *     different events never have the same source and id
 */
public record CloudEvents(String source, List<Branch> branches) {
  /** The media type of one event. */
  public static final String EVENT = "application/cloudevents+json";

  /** The media type of a list of events. */
  public static final String BATCH = "application/cloudevents-batch+json";

  private static final String SWARMS = "/skep/swarms/";

  /** Returns the envelope for the events of this swarm. */
  public static CloudEvents of(SwarmView view) {
    Versioned<Cluster> cluster = view.cluster();
    return cluster == null
        ? new CloudEvents(SWARMS, List.of())
        : new CloudEvents(SWARMS + cluster.value().id(), cluster.value().branches());
  }

  /** Returns a name for the event with this index that no other event of the swarm has. */
  public String uniqueId(long index) {
    return branchOf(index).map(branch -> branch + "-").orElse("") + index;
  }

  private Optional<String> branchOf(long index) {
    return branches.reversed().stream()
        .filter(branch -> branch.after() < index)
        .map(Branch::id)
        .findFirst();
  }

  /** Returns the event with {@link EventJson} as its data. */
  public ObjectNode wrap(LoggedEvent event) {
    return wrap(event, EventJson.of(event));
  }

  /** Returns the event with these data. */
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
