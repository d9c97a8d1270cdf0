/** What-if analysis: replays recorded history against other nodes or specs, without I/O. */
@NullMarked
package io.skep.whatif;

import org.jspecify.annotations.NullMarked;
