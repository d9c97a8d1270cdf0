/** Tests of the samples that nodes keep. */
@NullMarked
package io.skep.agent.usage;

import org.jspecify.annotations.NullMarked;
