package io.skep.raft;

/** A requested change of the members or the leader of the managers' Raft group. */
public sealed interface MembershipChange {

  /** Adds a manager that waits to join. */
  record Add(String id, String address) implements MembershipChange {}

  record Remove(String id) implements MembershipChange {}

  /** Makes another member the leader. */
  record Transfer(String id) implements MembershipChange {}
}
