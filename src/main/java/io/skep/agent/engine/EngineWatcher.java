package io.skep.agent.engine;

/** Receives events of containers. Called from one thread; must not block for long. */
public interface EngineWatcher {
  /** The connection is established. Events from before this call are not delivered. */
  void connected();

  void event(EngineEvent event);

  /** The result of {@link Engine#describe} may have changed. */
  void descriptionChanged();
}
