"""The log of our HTTP servers. It leaves out clients' mistakes, since the responses already report them."""

import logging

from aiohttp import web
from aiohttp.http_exceptions import HttpProcessingError

MISTAKES_OF_CLIENTS = (HttpProcessingError, web.RequestPayloadError, ConnectionError)


def _is_worth_logging(record: logging.LogRecord) -> bool:
    if not record.exc_info:
        return True
    _, error, _ = record.exc_info
    return not isinstance(error, MISTAKES_OF_CLIENTS)


LOG = logging.getLogger("raft_lab.serve.http_log")  # users configure it by this name
LOG.addFilter(_is_worth_logging)
