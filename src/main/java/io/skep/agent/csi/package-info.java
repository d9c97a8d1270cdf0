/** The interfaces through which the agent uses CSI (Container Storage Interface) volume drivers. */
@NullMarked
package io.skep.agent.csi;

import org.jspecify.annotations.NullMarked;
