package io.skep.fuzz;

import io.skep.agent.docker.EngineLogTarget;
import io.skep.agent.network.dns.DnsTarget;
import io.skep.api.event.EventSpanTarget;
import io.skep.api.http.SpecTarget;
import io.skep.api.http.UrlTarget;
import io.skep.api.http.message.MessageTarget;
import io.skep.api.task.LogQueryTarget;
import io.skep.audit.proof.ExportTarget;
import io.skep.audit.proof.ProofPartTarget;
import io.skep.backup.BackupTarget;
import io.skep.journal.raft.LogEntryTarget;
import io.skep.model.constraint.ConstraintTarget;
import io.skep.model.spec.ScheduleTarget;
import io.skep.model.template.TemplateTarget;
import io.skep.protocol.FrameTarget;
import io.skep.protocol.NodeLogTarget;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** All targets, by the names that {@code ./skep fuzz} takes. */
final class Targets {
  private static final Map<String, Supplier<FuzzTarget>> ALL =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("backup", BackupTarget::new),
              Map.entry("constraint", ConstraintTarget::new),
              Map.entry("dns", DnsTarget::new),
              Map.entry("engine-log", EngineLogTarget::new),
              Map.entry("event-span", EventSpanTarget::new),
              Map.entry("export", ExportTarget::new),
              Map.entry("frame", FrameTarget::new),
              Map.entry("http-request", MessageTarget::requests),
              Map.entry("http-response", MessageTarget::responses),
              Map.entry("log-query", LogQueryTarget::new),
              Map.entry("network-spec", SpecTarget::networks),
              Map.entry("node-log", NodeLogTarget::new),
              Map.entry("proof-part", ProofPartTarget::new),
              Map.entry("raft-entry", LogEntryTarget::new),
              Map.entry("schedule", ScheduleTarget::new),
              Map.entry("service-spec", SpecTarget::services),
              Map.entry("template", TemplateTarget::new),
              Map.entry("url", UrlTarget::new),
              Map.entry("value", ValueTarget::new)));

  private Targets() {}

  static List<String> names() {
    return List.copyOf(ALL.keySet());
  }

  static FuzzTarget named(String name) {
    return ALL.get(name).get();
  }
}
