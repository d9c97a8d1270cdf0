/** The agent's WebSocket session with the managers: choosing one, reconnecting, and messaging. */
@NullMarked
package io.skep.agent.session;

import org.jspecify.annotations.NullMarked;
