package io.skep.entity.cluster;

/**
 * A place in the log from which another copy of it may have gone on differently, because this one
 * was restored or a new cluster was forced. The same index can then stand for two events.
 *
 * @param id tells the later events from those of any other copy
 * @param after the index of the last event that the copies are known to share
 * @param separate whether the swarm that was copied may still be running
 */
public record Branch(String id, long after, boolean separate) {}
