package io.skep.scheduler;

import io.skep.model.LeftData;
import io.skep.model.spec.Placement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The filters that a node must pass to run a group of tasks, in Docker Swarm's order. */
final class FilterPipeline {
  private final List<Filter> filters;

  private FilterPipeline(List<Filter> filters) {
    this.filters = filters;
  }

  static FilterPipeline of(TaskGroup group) {
    Placement placement = group.spec().placement();
    return new FilterPipeline(
        Stream.<Filter>of(
                new ReadyFilter(),
                ConditionFilter.of(group), // node faults, such as a full disk
                new ResourceFilter(Reservation.of(group.spec())),
                PluginFilter.of(group.spec()),
                ConstraintFilter.of(placement),
                PlatformFilter.of(placement),
                new HostPortFilter(HostModePort.of(group.endpoint())),
                new MaxReplicasFilter(
                    group.service(), placement == null ? 0 : placement.maxReplicas()))
            .filter(Filter::isRelevant)
            .toList());
  }

  FilterPipeline and(Filter last) {
    return last.isRelevant()
        ? new FilterPipeline(Stream.concat(filters.stream(), Stream.of(last)).toList())
        : this;
  }

  boolean fits(NodeInfo node) {
    for (Filter filter : filters) {
      if (!filter.check(node)) {
        return false;
      }
    }
    return true;
  }

  /** Returns "excluded by FILTER" if the spec rules the node out, whatever its state and load. */
  Optional<String> exclusionBySpec(NodeInfo node) {
    return filters.stream()
        .filter(filter -> filter instanceof ConstraintFilter || filter instanceof PlatformFilter)
        .filter(filter -> !filter.check(node))
        .map(filter -> LeftData.EXCLUDED_PREFIX + filter.name())
        .findFirst();
  }

  /** Returns the reason of the first filter that refuses the node. */
  Optional<String> refusal(NodeInfo node) {
    return filters.stream()
        .filter(filter -> !filter.check(node))
        .findFirst()
        // removes " on 1 node"
        .map(filter -> filter.explain(node).replace(Filter.onNodes("", 1), ""));
  }

  /** Returns each filter's result; omits {@link ConditionFilter} if the node reports no faults. */
  List<Verdict.Check> checks(NodeInfo node) {
    return filters.stream()
        .filter(
            filter -> !(filter instanceof ConditionFilter) || !node.node().conditions().isEmpty())
        .map(
            filter ->
                new Verdict.Check(filter.name(), filter.check(node) ? null : filter.explain(node)))
        .toList();
  }

  /** Returns why the nodes cannot run the tasks, most frequent reason first, joined by "; ". */
  String explain(Iterable<NodeInfo> nodes) {
    List<List<NodeInfo>> refused = new ArrayList<>();
    filters.forEach(_ -> refused.add(new ArrayList<>()));
    for (NodeInfo node : nodes) {
      for (int i = 0; i < filters.size(); i++) {
        if (!filters.get(i).check(node)) {
          refused.get(i).add(node);
          break;
        }
      }
    }
    return IntStream.range(0, filters.size())
        .filter(i -> !refused.get(i).isEmpty())
        .boxed()
        .sorted(Comparator.comparingInt(i -> -refused.get(i).size()))
        .map(i -> filters.get(i).explain(refused.get(i)))
        .collect(Collectors.joining("; "));
  }
}
