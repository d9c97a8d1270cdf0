package io.skep.api.whatif;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.AsOf;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.api.service.ServiceChanges;
import io.skep.command.admission.LimitRules;
import io.skep.entity.service.Service;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.validation.InsertedDefaults;
import io.skep.state.SwarmView;
import io.skep.whatif.WhatIfChanges;
import io.skep.whatif.WhatIfChanges.NewNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * The body of a what-if request: a range of the swarm's history to replay, and the changes to
 * simulate. All methods throw {@link ApiException} 400 if the body is malformed.
 */
record WhatIfRequest(JsonNode json) {

  AsOf from() { // AsOf: a log index or a time
    return text("from")
        .map(text -> AsOf.parseStart("from", text))
        .orElseThrow(() -> new ApiException(400, "from: missing (expected: an index or a time)"));
  }

  /** Returns the end of the time range; empty if the range extends to the current time. */
  Optional<AsOf> to() {
    return text("to").map(text -> AsOf.parse("to", text));
  }

  private Optional<String> text(String name) {
    return json.hasNonNull(name) ? Optional.of(json.get(name).asText()) : Optional.empty();
  }

  /** Returns the changes. They may name objects that exist at the range's start, or now. */
  WhatIfChanges changes(SwarmView start, SwarmView now, ApiVersion apiVersion, Limits limits) {
    Set<NodeId> removedNodes = new HashSet<>();
    for (JsonNode name : list("withoutNodes")) {
      removedNodes.add(
          findInEither(start, now, name.asText(), (v, n) -> ObjectLookup.node(v, n).id()));
    }
    Map<ServiceId, ServiceSpec> specs = new HashMap<>();
    for (Map.Entry<String, JsonNode> spec : json.path("specs").properties()) {
      Found<ServiceId, Service> service =
          findInEither(start, now, spec.getKey(), ObjectLookup::service);
      try {
        ServiceSpec sent = DockerMapper.serviceSpec(spec.getValue(), apiVersion);
        ServiceSpec currentSpec = now.service(service.id()).orElse(service.entry()).value().spec();
        specs.put(
            service.id(),
            ServiceChanges.specAfterUpdate(
                now, service, InsertedDefaults.removeFrom(sent, currentSpec)));
      } catch (ApiException refused) {
        throw new ApiException(
            refused.status(), "spec of " + service.value().name() + ": " + refused.message());
      }
    }
    ErrorResponses.throwIfRejected(LimitRules.checkSwarmTotals(limits, now, specs));
    return new WhatIfChanges(removedNodes, addedNodes(limits.max(Limit.WHAT_IF_NODES)), specs);
  }

  private static <T> T findInEither(
      SwarmView start, SwarmView now, String name, BiFunction<SwarmView, String, T> lookup) {
    try {
      return lookup.apply(start, name);
    } catch (ApiException notFound) {
      return lookup.apply(now, name);
    }
  }

  private List<NewNodes> addedNodes(long maxNodes) {
    List<NewNodes> added = new ArrayList<>();
    long total = 0;
    for (JsonNode node : list("addNodes")) {
      long count = number(node, "count", 1);
      total += count;
      if (count < 1 || count > maxNodes || total > maxNodes) {
        throw new ApiException(
            400,
            "addNodes: %d nodes (expected: 1 to %d in all; see the setting %s)"
                .formatted(
                    count < 1 || count > maxNodes ? count : total,
                    maxNodes,
                    Limit.WHAT_IF_NODES.setting()));
      }
      added.add(
          new NewNodes((int) count, number(node, "nanoCpus", 0), number(node, "memoryBytes", 0)));
    }
    return added;
  }

  private static long number(JsonNode node, String name, long defaultValue) {
    JsonNode value = node.path(name);
    if (value.isMissingNode()) {
      return defaultValue;
    }
    if (!value.canConvertToLong() || value.asLong() < 0) {
      throw new ApiException(
          400, "addNodes: %s: %s (expected: a number >= 0)".formatted(name, value));
    }
    return value.asLong();
  }

  private JsonNode list(String name) {
    JsonNode list = json.path(name);
    if (!list.isMissingNode() && !list.isArray()) {
      throw new ApiException(400, "%s: %s (expected: a list)".formatted(name, list));
    }
    return list;
  }
}
