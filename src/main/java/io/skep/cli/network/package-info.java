/** Commands that check and explain networks. */
@NullMarked
package io.skep.cli.network;

import org.jspecify.annotations.NullMarked;
