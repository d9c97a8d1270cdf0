package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.health.Verdicts;
import io.skep.api.http.Json;
import io.skep.api.output.RelatedTasks;
import io.skep.audit.history.CauseReport;
import io.skep.diagnosis.why.Diagnosis;
import io.skep.diagnosis.why.WhyContext;
import io.skep.model.DeploymentId;
import java.util.Optional;

/** Renders as JSON the answer of {@code skep why}: the chain of events that led to a state. */
final class DiagnosisJson {
  private DiagnosisJson() {}

  static ObjectNode of(WhyContext context, Diagnosis diagnosis) {
    CauseReport report = diagnosis.report();
    ObjectNode json =
        Json.object()
            .put("subject", report.subject())
            .put("state", report.state())
            .put("reason", report.reason());
    Optional.ofNullable(diagnosis.health())
        .ifPresent(verdict -> json.set("health", Verdicts.json(verdict)));
    ArrayNode because = json.putArray("because");
    report
        .causes()
        .forEach(
            line ->
                because.addObject().put("time", line.time().toString()).put("text", line.text()));
    diagnosis.nextCommands().forEach(json.putArray("next")::add);
    Rights rights = context.visibility().permissions().rights();
    RelatedTasks.addTo(
        json, context.view(), diagnosis.chain(), context.viewsBefore(diagnosis.chain()), rights);
    // If the subject is a deployment that failed at a service, say whether its logs may be read.
    String id = diagnosis.chain().getFirst().id();
    context
        .view()
        .shared()
        .deployments()
        .get(new DeploymentId(id))
        .filter(it -> it.failure() != null && it.failure().service() != null)
        .ifPresent(
            it ->
                json.put("deployment", id)
                    .put(
                        "output",
                        rights.allows(new Action(Verb.LOGS, Kind.SERVICE, it.labels()))
                            ? "readable"
                            : "denied"));
    return json;
  }
}
