package io.skep.protocol;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The requests of an agent to a manager's control port, with mutual TLS. */
public interface ManagerCalls {
  /** The error when a manager accepts the connection but ends it without a reason. */
  String HUNG_UP = "they do not answer, or close the connection";

  /**
   * Opens a session.
   *
   * @param manager the manager's control address, host:port
   * @return completes when the session is open; fails with the reason if it is refused or times out
   */
  CompletionStage<?> openSession(String manager, Duration timeout, SessionActor<?> actor);

  /**
   * Sends the log of a task.
   *
   * @param id the id under which the manager has requested the log
   * @return completes when the manager has read the whole log, or has closed it
   */
  CompletionStage<?> sendLog(String manager, String id, Source<ByteString, ?> lines);
}
