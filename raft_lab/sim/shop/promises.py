"""The names of the invariants that a shop promises. Each harm to a customer breaks one."""

TWO_TICKETS = "One Ticket per Seat"
UNKNOWN_AT_THE_DOOR = "Tickets Stay Valid"
PAID_TWICE = "One Payment per Order"
TOLD_FREE = "Sold Means Sold"
PROMISES = (TWO_TICKETS, UNKNOWN_AT_THE_DOOR, PAID_TWICE, TOLD_FREE)
