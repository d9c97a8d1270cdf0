package io.skep.raft.group;

import io.skep.raft.Managers.Manager;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The Raft group's leader and members at one moment, compared to detect changes. */
record GroupSnapshot(Optional<String> leader, List<Manager> members, boolean hasQuorum) {
  @Override
  public String toString() {
    var memberList =
        members.stream()
            .map(one -> one.id() + " " + one.reachability())
            .collect(Collectors.joining(", "));
    return memberList + "; leader " + leader.orElse("none") + (hasQuorum ? "" : ", no majority");
  }
}
