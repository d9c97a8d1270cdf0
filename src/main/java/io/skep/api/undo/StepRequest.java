package io.skep.api.undo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.audit.undo.UndoPlan.Step;
import io.skep.model.EntityKind;
import io.skep.model.json.SpecJson;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec;

/** The Docker API request for one step of an undo plan. An absent body is a MissingNode. */
record StepRequest(String method, String path, JsonNode body) {
  static StepRequest of(Step step) {
    String collectionPath = "/" + step.kind() + "s";
    String objectPath =
        step.kind() == EntityKind.SWARM ? "/swarm" : collectionPath + "/" + step.id();
    JsonNode spec = step.spec() == null ? MissingNode.getInstance() : SpecJson.tree(step.spec());
    if (step.kind() == EntityKind.VOLUME) {
      return new StepRequest(
          "PUT",
          objectPath + "?version=" + step.version(),
          JsonNodeFactory.instance.objectNode().set("Spec", spec));
    }
    return switch (step.action()) {
      case CREATE ->
          new StepRequest(
              "POST",
              collectionPath + "/create",
              step.spec() instanceof NetworkSpec network
                  ? SpecJson.tree(NetworkRequest.of(network))
                  : spec);
      case UPDATE ->
          new StepRequest("POST", objectPath + "/update?version=" + step.version(), spec);
      case REMOVE -> new StepRequest("DELETE", objectPath, spec);
    };
  }
}
