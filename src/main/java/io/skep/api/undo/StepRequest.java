package io.skep.api.undo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.undo.UndoPlan.Action;
import io.skep.audit.undo.UndoPlan.Step;
import io.skep.model.EntityKind;

/**
 * The request of Docker's API that does a step.
 *
 * @param body missing if the request has none
 */
record StepRequest(String method, String path, JsonNode body) {
  static StepRequest of(Step step) {
    String objects = "/" + step.kind() + "s";
    String object = step.kind() == EntityKind.SWARM ? "/swarm" : objects + "/" + step.id();
    return switch (step.action()) {
      case CREATE -> new StepRequest("POST", objects + "/create", created(step));
      case UPDATE ->
          new StepRequest("POST", object + "/update?version=" + step.version(), step.spec());
      case REMOVE -> new StepRequest("DELETE", object, step.spec());
    };
  }

  /** Networks are created from other fields than those of their spec. */
  private static JsonNode created(Step step) {
    if (step.kind() != EntityKind.NETWORK || step.action() != Action.CREATE) {
      return step.spec();
    }
    JsonNode spec = step.spec();
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    for (String same :
        new String[] {"Name", "Labels", "Driver", "Options", "Internal", "Attachable", "Ingress"}) {
      if (spec.has(same)) {
        body.set(same, spec.get(same));
      }
    }
    body.put("EnableIPv6", spec.path("IPv6").asBoolean());
    ObjectNode addresses = body.putObject("IPAM");
    addresses.put("Driver", spec.path("IpamDriver").asText("default"));
    if (spec.has("IpamOptions")) {
      addresses.set("Options", spec.get("IpamOptions"));
    }
    if (spec.has("Pools")) {
      addresses.set("Config", spec.get("Pools"));
    }
    if (spec.has("ConfigFrom")) {
      body.putObject("ConfigFrom").set("Network", spec.get("ConfigFrom"));
    }
    return body;
  }
}
