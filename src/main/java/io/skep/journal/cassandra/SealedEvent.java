package io.skep.journal.cassandra;

/**
 * The object that pekko-persistence-cassandra stores for an event: the encrypted payload with its
 * index and leader term, which later show whether it was committed or left by a deposed leader.
 */
record SealedEvent(long index, long term, EncryptedBlob payload) {}
