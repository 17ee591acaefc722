/**
 * The limits for the size of the replicated state, on the heap and on disk. {@code Quota} refuses the commands that
 * would make a full state grow, and {@code UsageReport} tells the server what is used and which alarms are raised.
 */
package io.balsa.machine.quota;
