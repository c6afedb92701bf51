"""The Kubernetes API over HTTP, for kubectl and client libraries."""
