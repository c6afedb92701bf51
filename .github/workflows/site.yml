# Publishes the lessons on GitHub Pages, where they run in the reader's browser.
# Once: Settings > Pages > Source: GitHub Actions. Then: Actions > Publish the lessons > Run workflow.
name: Publish the lessons

on:
  workflow_dispatch:
    inputs:
      offer-answers:
        description: Offer our answers to readers who are stuck (not if you grade these tasks)
        type: boolean
        default: false

permissions:
  contents: read
  pages: write
  id-token: write

jobs:
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - run: pip install --constraint binder/requirements.txt ".[site]" axe-playwright-python
      - run: raft-lab site public --repository "$GITHUB_REPOSITORY" ${{ inputs.offer-answers && '--offer-answers' || '' }}
      - name: Open a lesson in the runner's Chrome, make a live click, and start the full notebook
        run: python -m website.try_out ../public
        working-directory: tests
      - uses: actions/upload-pages-artifact@v5
        with:
          path: public
      - id: pages
        uses: actions/deploy-pages@v5
