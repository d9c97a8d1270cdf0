package io.skep.api.undo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.audit.undo.UndoPlan.Step;
import io.skep.model.EntityKind;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec;

/** The Docker API request for one step of an undo plan. Without a body, it has a MissingNode. */
record StepRequest(String method, String path, JsonNode body) {
  static StepRequest of(Step step) {
    String objects = "/" + step.kind() + "s";
    String object = step.kind() == EntityKind.SWARM ? "/swarm" : objects + "/" + step.id();
    JsonNode spec = step.spec() == null ? MissingNode.getInstance() : SpecJson.tree(step.spec());
    if (step.kind() == EntityKind.VOLUME) {
      return new StepRequest(
          "PUT",
          object + "?version=" + step.version(),
          JsonNodeFactory.instance.objectNode().set("Spec", spec));
    }
    return switch (step.action()) {
      case CREATE ->
          new StepRequest(
              "POST",
              objects + "/create",
              step.spec() instanceof NetworkSpec network
                  ? SpecJson.tree(NetworkRequest.of(network))
                  : spec);
      case UPDATE -> new StepRequest("POST", object + "/update?version=" + step.version(), spec);
      case REMOVE -> new StepRequest("DELETE", object, spec);
    };
  }
}
