package io.skep.entity.cluster;

/**
 * A point after which another copy of the event log may have diverged from this one, because of a
 * restore or {@code --force-new-cluster}. A later index may denote different events in each copy.
 *
 * @param id distinguishes this copy's later events from those of any other copy
 * @param after the index of the last event that the copies are known to share
 * @param separate whether the swarm that was copied may still be running
 */
public record Branch(String id, long after, boolean separate) {}
