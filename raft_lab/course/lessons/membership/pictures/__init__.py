"""The picture in which the reader splits the servers during a change of members, and tries to sell a seat twice."""
