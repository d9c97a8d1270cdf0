package io.skep.api.move;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.entity.move.Move;
import io.skep.entity.move.MoveSpec;
import io.skep.orchestrator.move.DataGroup;
import io.skep.orchestrator.move.MovePlan;
import io.skep.orchestrator.move.MoveSteps;
import java.util.List;
import java.util.Objects;

/**
 * Renders moves and their plans as JSON. A move transfers local volumes off a node in parts; each
 * part is a group of volumes that goes to one target node, along with the task slots that use them.
 */
final class MoveJson {
  private MoveJson() {}

  static ObjectNode plan(MoveSpec.Host from, List<MovePlan.Entry> entries) {
    ObjectNode json = Json.object();
    json.set("from", host(from));
    ArrayNode parts = json.putArray("parts");
    for (MovePlan.Entry entry : entries) {
      MoveSpec.Part part = entry.part();
      ObjectNode each = parts.addObject();
      entry.slots().forEach(each.putArray("slots")::add);
      ArrayNode volumes = each.putArray("volumes");
      entry
          .sizes()
          .forEach((name, bytes) -> volumes.addObject().put("name", name).put("bytes", bytes));
      entry.paths().forEach(each.putArray("paths")::add);
      if (part == null) {
        each.put("refusal", entry.refusal());
      } else {
        entry.replaces().forEach(each.putArray("replaces")::add); // target's old copies
        each.put("freeAfter", entry.freeBytes()).set("to", host(part.to()));
      }
    }
    return json;
  }

  static ObjectNode move(MoveSteps steps, String waitsFor) {
    Move move = steps.move();
    ObjectNode json =
        Json.object()
            .put("id", steps.id().value())
            .put("by", move.by()) // the client that started the move
            .put("startIndex", steps.versionedMove().createdIndex())
            .put("phase", move.phase().apiName())
            .put("part", Math.min(move.part(), move.spec().parts().size() - 1))
            .put("drain", move.spec().drain() != null)
            .put("waitsFor", waitsFor)
            .put("problem", move.problem());
    json.set("from", host(move.spec().from()));
    ArrayNode parts = json.putArray("parts");
    for (MoveSpec.Part part : move.spec().parts()) {
      boolean moved = parts.size() < move.part();
      ObjectNode each = parts.addObject().put("bytes", part.bytes()).put("moved", moved);
      each.set("to", host(part.to()));
      DataGroup.displayedSlots(steps.view(), part.uses()).forEach(each.putArray("slots")::add);
      part.volumes().forEach(each.putArray("volumes")::add);
      ArrayNode copies = each.putArray("oldCopies"); // the source's renamed volumes
      part.volumes().stream()
          .map(move.oldCopies()::get)
          .filter(Objects::nonNull)
          .forEach(copies::add);
      part.volumes().stream()
          .map(move.replaced()::get) // the target's renamed volumes of the same names
          .filter(Objects::nonNull)
          .forEach(each.putArray("replaced")::add);
      if (moved) {
        steps.slotsNotRunning(part).forEach(each.putObject("notRunning")::put);
      }
    }
    return json;
  }

  private static ObjectNode host(MoveSpec.Host host) {
    return Json.object().put("id", host.id().value()).put("name", host.hostname());
  }
}
