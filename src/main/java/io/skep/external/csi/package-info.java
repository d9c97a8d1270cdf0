/** The interfaces through which the agent uses CSI (Container Storage Interface) volume drivers. */
@NullMarked
package io.skep.external.csi;

import org.jspecify.annotations.NullMarked;
