/** What a node keeps in its data directory: its keys, its addresses and its membership. */
@NullMarked
package io.skep.node;

import org.jspecify.annotations.NullMarked;
