package io.skep.journal.raft;

import io.skep.model.Failures;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol.WriteMessageFailure;
import org.apache.pekko.persistence.JournalProtocol.WriteMessageRejected;
import org.apache.pekko.persistence.JournalProtocol.WriteMessageSuccess;
import org.apache.pekko.persistence.JournalProtocol.WriteMessages;
import org.apache.pekko.persistence.JournalProtocol.WriteMessagesFailed;
import org.apache.pekko.persistence.JournalProtocol.WriteMessagesSuccessful$;
import org.apache.pekko.persistence.PersistentRepr;
import scala.jdk.javaapi.CollectionConverters;

/** Sends Pekko's replies to a single atomic write, in the order that persistent actors expect. */
final class WriteReplies {
  private WriteReplies() {}

  /** Replies that the write was committed, or was rejected because an event is invalid. */
  static void sendResult(WriteMessages request, ActorRef journal, Optional<Exception> rejected) {
    int instance = request.actorInstanceId();
    request.persistentActor().tell(WriteMessagesSuccessful$.MODULE$, journal);
    if (rejected.isEmpty()) {
      replyPerEvent(request, event -> new WriteMessageSuccess(event, instance));
    } else {
      replyPerEvent(request, event -> new WriteMessageRejected(event, rejected.get(), instance));
    }
  }

  /** Replies that the write failed. It may still have been committed, as recovery will show. */
  static void sendFailure(WriteMessages request, ActorRef journal, Throwable error) {
    var cause = Failures.unwrap(error);
    request.persistentActor().tell(new WriteMessagesFailed(cause, 1), journal);
    replyPerEvent(
        request, event -> new WriteMessageFailure(event, cause, request.actorInstanceId()));
  }

  private static void replyPerEvent(WriteMessages request, Function<PersistentRepr, Object> reply) {
    var write = (AtomicWrite) request.messages().head();
    for (var event : CollectionConverters.asJava(write.payload())) {
      request.persistentActor().tell(reply.apply(event), event.sender());
    }
  }
}
