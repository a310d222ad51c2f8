# For Prometheus, in addition to alerts.example.yml of @copycat/metrics. Load both files with `rule_files`.
groups:
  - name: shop
    rules:
      # An instance that is cut off still reports an older backup, so the lowest age is the right one.
      - alert: ShopBackupOverdue
        expr: min(shop_backup_age_seconds) > 26 * 3600 or absent(shop_backup_age_seconds)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The shop has no backup from the last 26 hours.
          description: Check that the backup volumes have space. `copycat console` shows the error under the queue /backups.
