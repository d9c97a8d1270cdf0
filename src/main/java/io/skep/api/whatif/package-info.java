/** The what-if API: replays recorded history with other nodes or service specs. */
@NullMarked
package io.skep.api.whatif;

import org.jspecify.annotations.NullMarked;
