package io.skep.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.journal.EventManifests.Manifest;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Converts events stored in older formats. Each step converts the JSON tree of an event from one
 * version to the next. Steps must never be changed or removed; a test reads a stored sample of each
 * version.
 */
final class EventMigrations {
  /** The migrations of this release. There are none yet, as all events are still in version 1. */
  static final EventMigrations CURRENT = new EventMigrations(Map.of());

  // Keyed by the manifest (event name and version) that a step converts from.
  private final Map<Manifest, UnaryOperator<JsonNode>> steps;

  EventMigrations(Map<Manifest, UnaryOperator<JsonNode>> steps) {
    this.steps = Map.copyOf(steps);
  }

  JsonNode migrate(Manifest written, int toVersion, JsonNode event) {
    var current = event;
    for (int version = written.version(); version < toVersion; version++) {
      var from = new Manifest(written.name(), version);
      var step = steps.get(from);
      if (step == null) {
        throw new IllegalArgumentException(
            "event form: " + from + " (expected: a migration to version " + (version + 1) + ")");
      }
      current = step.apply(current);
    }
    return current;
  }
}
