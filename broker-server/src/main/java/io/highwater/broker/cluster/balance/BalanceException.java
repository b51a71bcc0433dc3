package io.highwater.broker.cluster.balance;

/** The controller or a broker has refused something, or has not answered. The message is a clause. */
final class BalanceException extends Exception {
    private static final long serialVersionUID = 1L;

    BalanceException(String clause) {
        super(clause);
    }
}
