package io.skep.journal;

import io.skep.model.EmptiedEvent;
import io.skep.model.EventPlace;
import io.skep.model.Sha256;
import java.time.Instant;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A committed event with its index in the log.
 *
 * <p>The payload is decrypted and deserialized when it is first requested. The event is "emptied"
 * if history retention has erased the payload and left only its SHA-256.
 */
public final class StoredEvent {
  private final long index;
  private final long term;
  private final Instant writtenAt;
  private final String persistenceId;
  private final long sequenceNr;
  private final int serializerId;
  private final String manifest;
  private final Supplier<byte[]> bytes;
  private final Function<StoredEvent, Object> decoder;
  private final byte @Nullable [] removedDigest;
  private final EventPlace place; // whether it lies in the archived range of the log
  private volatile @Nullable Object payload;

  /** {@code bytes} decrypts the serialized payload at each call; {@code decoder} parses it. */
  public StoredEvent(
      long index,
      long term,
      Instant writtenAt,
      String persistenceId,
      long sequenceNr,
      int serializerId,
      String manifest,
      Supplier<byte[]> bytes,
      Function<StoredEvent, Object> decoder) {
    this(
        index,
        term,
        writtenAt,
        persistenceId,
        sequenceNr,
        serializerId,
        manifest,
        bytes,
        decoder,
        null,
        EventPlace.LIVE);
  }

  private StoredEvent(
      long index,
      long term,
      Instant writtenAt,
      String persistenceId,
      long sequenceNr,
      int serializerId,
      String manifest,
      Supplier<byte[]> bytes,
      Function<StoredEvent, Object> decoder,
      byte @Nullable [] removedDigest,
      EventPlace place) {
    this.place = place;
    this.index = index;
    this.term = term;
    this.writtenAt = writtenAt;
    this.persistenceId = persistenceId;
    this.sequenceNr = sequenceNr;
    this.serializerId = serializerId;
    this.manifest = manifest;
    this.bytes = bytes;
    this.decoder = decoder;
    this.removedDigest = removedDigest;
  }

  /** Returns a copy without the payload, which has only the payload's SHA-256. */
  public StoredEvent emptied(byte[] digest) {
    return new StoredEvent(
        index,
        term,
        writtenAt,
        persistenceId,
        sequenceNr,
        serializerId,
        manifest,
        () -> {
          throw new EventUnreadableException(this + ": the retention has removed its content");
        },
        self -> new EmptiedEvent(HexFormat.of().formatHex(digest), type()),
        digest.clone(),
        place);
  }

  public StoredEvent withPlace(EventPlace other) {
    return new StoredEvent(
        index,
        term,
        writtenAt,
        persistenceId,
        sequenceNr,
        serializerId,
        manifest,
        bytes,
        decoder,
        removedDigest,
        other);
  }

  public EventPlace place() {
    return place;
  }

  /** Creates an event that is not serialized, for logs in memory. */
  public static StoredEvent of(
      long index,
      long term,
      Instant writtenAt,
      String persistenceId,
      long sequenceNr,
      Object payload) {
    return new StoredEvent(
        index,
        term,
        writtenAt,
        persistenceId,
        sequenceNr,
        0,
        "",
        () -> new byte[0],
        self -> payload);
  }

  /** The index in the swarm's log, from 1. */
  public long index() {
    return index;
  }

  /** The Raft term in which the event was written. */
  public long term() {
    return term;
  }

  /** When the event was written, by the writer's clock, with millisecond precision. */
  public Instant writtenAt() {
    return writtenAt;
  }

  public String persistenceId() {
    return persistenceId;
  }

  /** The sequence number of the event within its entity, from 1. */
  public long sequenceNr() {
    return sequenceNr;
  }

  /** The name and version of the event's format. */
  public String manifest() {
    return manifest;
  }

  /** The name of the event without its version; empty if the event is not serialized. */
  public String type() {
    int version = manifest.indexOf('/');
    return version < 0 ? manifest : manifest.substring(0, version);
  }

  /** The id of the Pekko serializer that wrote {@link #bytes}. */
  public int serializerId() {
    return serializerId;
  }

  public boolean isEmptied() {
    return removedDigest != null;
  }

  /** The SHA-256 of the serialized payload, even if erased. May throw like {@link #bytes}. */
  public byte[] digest() {
    var cached = removedDigest;
    return cached == null ? Sha256.of(bytes()) : cached.clone();
  }

  /** Decrypts the serialized payload. Throws if it is erased or corrupt, or the key is wrong. */
  public byte[] bytes() {
    return bytes.get();
  }

  /**
   * The deserialized event; the placeholder {@link EmptiedEvent} if the payload is erased.
   *
   * @throws EventUnreadableException if this version has no serializer for it
   */
  public Object payload() {
    var cached = payload;
    if (cached != null) {
      return cached;
    }
    synchronized (this) {
      var decoded = payload;
      if (decoded == null) {
        decoded = decoder.apply(this);
        payload = decoded;
      }
      return decoded;
    }
  }

  @Override
  public String toString() {
    return "StoredEvent[" + index + " " + persistenceId + "#" + sequenceNr + " " + manifest + "]";
  }
}
