package io.skep.journal.cassandra;

/** An encrypted ("sealed") snapshot, as pekko-persistence-cassandra stores it. */
record SealedSnapshot(EncryptedBlob payload) {}
