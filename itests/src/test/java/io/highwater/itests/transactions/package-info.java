/** Transactions, also through the loss of logs. */
package io.highwater.itests.transactions;
