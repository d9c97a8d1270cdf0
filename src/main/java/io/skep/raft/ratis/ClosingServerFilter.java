package io.skep.raft.ratis;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;

/**
 * A Logback filter that drops Ratis's errors about requests to a member that is shutting down.
 * These are harmless: when a manager stops or is demoted, the senders retry or learn that it is
 * gone. Used in {@code logback.xml}, so the constructor must be public. Thread-safe.
 */
public final class ClosingServerFilter extends Filter<ILoggingEvent> {
  private static final String IGNORED_EXCEPTION = ServerNotReadyException.class.getName();

  public ClosingServerFilter() {}

  @Override
  public FilterReply decide(ILoggingEvent event) {
    IThrowableProxy thrown = event.getThrowableProxy();
    return thrown != null && thrown.getClassName().equals(IGNORED_EXCEPTION)
        ? FilterReply.DENY
        : FilterReply.NEUTRAL;
  }
}
