package io.skep.raft;

/** A change of the group's members or of its leader. */
public sealed interface MembershipChange {

  /** Adds a manager that waits to join. */
  record Add(String id, String address) implements MembershipChange {}

  /** Removes a member. */
  record Remove(String id) implements MembershipChange {}

  /** Makes another member the leader. */
  record Transfer(String id) implements MembershipChange {}
}
