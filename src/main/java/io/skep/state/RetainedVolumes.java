package io.skep.state;

import io.skep.entity.task.Task;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.StackSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Queries on the anonymous volumes that service slots (replicas) keep from one task to the next.
 * Each local volume has a record: its "users" are the slots that mounted it, "current" if it still
 * has their latest data, and its "owner" is the labels of the last service to use it. A "source" is
 * a volume's name in the spec, {@code PLACEHOLDER} if anonymous. A "home" is the data's node.
 */
public record RetainedVolumes(LocalData data) {
  public List<String> namesForSlot(String service, long slot) {
    return data.recordsOf(service).stream()
        .filter(
            record ->
                data.currentUsers(record).stream()
                    .anyMatch(
                        user ->
                            user.service().equals(service)
                                && user.slot() == slot
                                && user.source().equals(AnonymousVolumes.PLACEHOLDER)))
        .map(VolumeRecord::name)
        .toList();
  }

  public List<VolumeRecord> nonEmptyVolumes(String service) {
    return data.nonEmptyVolumes(
            service, (_, user) -> user.source().equals(AnonymousVolumes.PLACEHOLDER))
        .toList();
  }

  /**
   * Returns the task's service labels, extended by the anonymous volumes that an earlier service
   * with the same name and stack adopted from existing containers. Stack files that are deployed
   * again do not list those volumes.
   */
  public Map<String, String> labelsWithAdoptedVolumes(Task task) {
    Map<String, String> labels = new TreeMap<>(task.serviceLabels());
    List<AnonymousVolumes.Adopted> adopted =
        !AnonymousVolumes.KEEP.equals(labels.get(AnonymousVolumes.LABEL))
            ? List.of()
            : data.recordsOf(task.serviceName()).stream()
                .filter(
                    record ->
                        Objects.equals(
                            record.owner().get(StackSpec.NAMESPACE),
                            labels.get(StackSpec.NAMESPACE)))
                .flatMap(
                    record ->
                        AnonymousVolumes.listedInLabel(record.owner()).stream()
                            .filter(it -> it.volume().equals(record.name())))
                .toList();
    if (adopted.isEmpty()) {
      return task.serviceLabels();
    }
    labels.put(AnonymousVolumes.LABEL, AnonymousVolumes.labelValue(adopted));
    return labels;
  }

  /**
   * Returns the anonymous volumes that a service with this spec's name and stack would inherit,
   * each with the labels of the service that used it last. A volume that has no record, only a
   * known node, is returned as the pattern {@code SERVICE.SLOT.*} without labels.
   */
  public Map<String, Map<String, String>> inheritedBy(ServiceSpec spec) {
    String service = String.valueOf(spec.name());
    List<VolumeRecord> records =
        data.recordsOf(service).stream()
            .filter(
                record ->
                    record.users().stream()
                        .anyMatch(user -> user.source().equals(AnonymousVolumes.PLACEHOLDER)))
            .toList();
    Map<String, Map<String, String>> all = new TreeMap<>();
    records.stream()
        .filter(
            record ->
                Optional.ofNullable(record.owner().get(StackSpec.NAMESPACE))
                    .equals(spec.label(StackSpec.NAMESPACE)))
        .forEach(
            record ->
                all.merge(
                    record.name(),
                    record.owner(),
                    (one, other) -> one.equals(other) ? one : commonLabels(one, other)));
    data.view()
        .shared()
        .homes()
        .of(service)
        .forEach(
            (slot, data) -> {
              if (records.isEmpty()
                  && data.homesOf(List.of(AnonymousVolumes.PLACEHOLDER)).stream()
                      .anyMatch(home -> !home.isNamed())) { // not a home that only a label declares
                all.put(service + "." + slot + ".*", Map.of());
              }
            });
    return all;
  }

  private static Map<String, String> commonLabels(
      Map<String, String> one, Map<String, String> other) {
    Map<String, String> both = new TreeMap<>(one);
    both.entrySet().retainAll(other.entrySet());
    return both;
  }
}
