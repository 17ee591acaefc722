/** Records what each class of tests costs. {@code src/test/costs.py} prints the table. */
package io.balsa.cost;
