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

/** Renders the readable explanation that {@code skep why} shows as JSON. */
final class StoryJson {
  private StoryJson() {}

  static ObjectNode of(WhyContext query, Diagnosis story) {
    CauseReport report = story.report();
    ObjectNode json =
        Json.object()
            .put("subject", report.subject())
            .put("state", report.state())
            .put("reason", report.reason());
    Optional.ofNullable(story.health())
        .ifPresent(verdict -> json.set("health", Verdicts.json(verdict)));
    ArrayNode because = json.putArray("because");
    report
        .causes()
        .forEach(
            line ->
                because.addObject().put("time", line.time().toString()).put("text", line.text()));
    story.nextCommands().forEach(json.putArray("next")::add);
    Rights rights = query.visibility().sight().rights();
    RelatedTasks.addTo(json, query.view(), story.chain(), query.viewsBefore(story.chain()), rights);
    String id = story.chain().getFirst().id();
    query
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
