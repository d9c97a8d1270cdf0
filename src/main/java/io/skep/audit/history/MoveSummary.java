package io.skep.audit.history;

import io.skep.entity.move.Move;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.move.MovePhase;
import io.skep.entity.move.MoveSpec;
import io.skep.model.MoveId;
import io.skep.model.display.Sizes;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Summarizes, for users, the events of a move of local volumes between nodes. A part is a group of
 * volumes that move together. A copy "counts" if it is the authoritative one.
 */
final class MoveSummary {
  private MoveSummary() {}

  static EventSummary of(String actor, SwarmView viewAfterEvent, String id, MoveEvent event) {
    String subject = "move " + DisplayNames.shortId(id);
    Move move =
        viewAfterEvent.shared().moves().get(new MoveId(id)).map(Versioned::value).orElse(null);
    if (move == null) {
      return new EventSummary(actor, subject, "", "has changed");
    }
    String from = move.spec().from().hostname();
    MoveSpec.Part part =
        event instanceof MoveEvent.Step step && step.part() < move.spec().parts().size()
            ? move.spec().parts().get(step.part())
            : move.currentPart();
    String to = part.to().hostname();
    String volumes = volumes(part);
    String detail =
        switch (event) {
          case MoveEvent.MoveStarted(MoveSpec spec) ->
              spec.parts().stream()
                      .map(each -> describePart(from, each))
                      .collect(Collectors.joining("; "))
                  + (spec.drain() == null ? "" : "; then drain " + from);
          case MoveEvent.DataCopied _ ->
              "has copied most of %s to %s; stopping %s"
                  .formatted(volumes, to, String.join(", ", part.slotNames()));
          case MoveEvent.CopyVerified _ ->
              "has copied and checked all of %s; the copy on %s still counts"
                  .formatted(volumes, from);
          case MoveEvent.DataMoved it ->
              "has moved %s: the copy on %s counts from now on".formatted(volumes, to)
                  + (it.replaced().isEmpty() ? "" : "; what it had is " + newNames(it.replaced()));
          case MoveEvent.OldCopyKept it ->
              it.names().isEmpty()
                  ? "has left nothing of %s on %s".formatted(volumes, from)
                  : "keeps the old copy on %s as %s".formatted(from, newNames(it.names()));
          case MoveEvent.DrainBegun _ -> "is done, and " + from + " drains";
          case MoveEvent.CopyDiscarded it ->
              it.kept().isEmpty()
                  ? "has deleted its copy of %s on %s".formatted(volumes, to)
                  : "keeps its copy on %s as %s".formatted(to, newNames(it.kept()));
          case MoveEvent.MoveForgotten _ -> "has ended, as the swarm was restored";
          case MoveEvent.MoveAbandoned it ->
              "is aborted: "
                  + it.reason()
                  + (move.phase() == MovePhase.DISCARDING
                      ? "; the copy of %s on %s counts".formatted(volumes, from)
                      : "");
        };
    return new EventSummary(
        actor, subject, event instanceof MoveEvent.MoveStarted ? "started" : "", detail);
  }

  private static String describePart(String from, MoveSpec.Part part) {
    return "%s of %s (%s) from %s to %s"
        .formatted(
            volumes(part),
            String.join(", ", part.slotNames()),
            Sizes.text(part.bytes()),
            from,
            part.to().hostname());
  }

  private static String volumes(MoveSpec.Part part) {
    return (part.volumes().size() == 1 ? "volume " : "volumes ")
        + String.join(", ", part.volumes());
  }

  private static String newNames(Map<String, String> newNameByVolume) {
    return String.join(", ", newNameByVolume.values());
  }
}
