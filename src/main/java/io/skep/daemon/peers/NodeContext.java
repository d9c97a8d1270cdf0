package io.skep.daemon.peers;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.api.http.ForwardedApi;
import io.skep.ca.Credentials;
import io.skep.daemon.settings.Settings;
import io.skep.node.NodeKeys;
import io.skep.node.SwarmState;
import io.skep.protocol.AgentMessage;
import io.skep.transport.ControlClient;
import io.skep.transport.Relay;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The dependencies that both workers and managers need while they are in a swarm.
 *
 * @param state this node's membership: its ID, role and addresses
 * @param engineCalls runs calls to the Docker Engine with timeouts and limited concurrency
 * @param registered completes when the swarm has stored this node, so that its agent can connect
 * @param client sends requests to managers
 * @param transferRelay on a manager, relays image and volume transfers between nodes
 * @param api executes requests that other managers forward
 */
public record NodeContext(
    SwarmState state,
    Path swarmDirectory,
    NodeKeys keys,
    Credentials credentials,
    Settings settings,
    Engine engine,
    EngineCalls engineCalls,
    InstantSource clock,
    ActorRef<AgentMessage> agent,
    CompletionStage<Void> registered,
    ControlClient client,
    Relay transferRelay,
    ForwardedApi api) {}
