/** What Skep needs of a CSI driver. */
@NullMarked
package io.skep.agent.csi;

import org.jspecify.annotations.NullMarked;
