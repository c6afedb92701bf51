from .report import lease_report as lease_report
