package io.skep.audit.history;

import io.skep.entity.data.DataEvent;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.DataPolicy;
import java.util.stream.Collectors;

/** Summarizes, for users, events about the data in local volumes of slots (service replicas). */
final class DataSummary {
  private DataSummary() {}

  static EventSummary of(String actor, DataEvent event) {
    String services = String.join(", ", event.services());
    return switch (event) {
      case DataEvent.OfVolume it ->
          new EventSummary(
              actor,
              "volume " + it.target().volume(),
              "",
              "of %s on %s %s".formatted(services, it.target().host().hostname(), detail(it)));
      case DataEvent.SlotReleased(String service, long slot) ->
          new EventSummary(
              actor, "service " + service, "", "may start slot " + slot + " without its data");
      case DataEvent.SlotsReturned it
          // The slots switch to other copies of their volumes: restored backups, or older copies.
          when it.volumes().stream()
              .allMatch(each -> BackupLabels.isRestored(each.copy(), each.volume())) ->
          new EventSummary(
              actor,
              "service " + services,
              "restored",
              "data from a backup on " + it.host().hostname());
      case DataEvent.SlotsReturned it ->
          new EventSummary(
              actor,
              "service " + services,
              "returned",
              "to the old copy %s on %s"
                  .formatted(
                      it.volumes().stream()
                          .map(DataEvent.Returned::copy)
                          .distinct()
                          .collect(Collectors.joining(", ")),
                      it.host().hostname()));
      case DataEvent.LossAccepted _ ->
          new EventSummary(
              actor,
              "service " + services,
              "",
              "goes on without the data that it has left or lost");
    };
  }

  private static String detail(DataEvent.OfVolume event) {
    return switch (event) {
      case DataEvent.VolumeSeen it when it.replaced() ->
          "was replaced by another volume of its name, which " + it.state().describe("");
      case DataEvent.VolumeSeen it -> it.state().describe(""); // "": not moved to any host
      case DataEvent.VolumeLost it -> it.state().describe(it.movedTo());
      case DataEvent.VolumeGivenUp it -> // asked: by an operator
          "starts empty, " + (it.asked() ? "as asked" : "by the policy " + DataPolicy.LABEL);
      case DataEvent.VolumeDropped _ -> "is gone, and no service needs it";
      case DataEvent.SecondWritersSeen it ->
          it.containers().isEmpty()
              ? "has no second writer any more"
              : "has a second writer: " + String.join(" and ", it.containers());
    };
  }
}
