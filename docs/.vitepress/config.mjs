// The site shows the pages as they are: they are written for GitHub, with relative links.
import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path/posix'
import { slug } from 'github-slugger'
import { defineConfig } from 'vitepress'

const repository = 'https://github.com/drover-project/drover'
// The release workflow sets both variables. GitHub Pages serves a site below the name of its repository.
const tag = process.env.SITE_TAG
const base = process.env.SITE_URL ? new URL(process.env.SITE_URL).pathname.replace(/\/?$/, '/') : '/'

// Returns the site's address for a relative link in a page of the directory. Only pages are on the site: other links lead to the repository.
function address(link, directory) {
  if (/^([a-z]+:|#)/.test(link)) return link
  const path = join('docs', directory, link)
  return /^docs\/.*\.md/.test(path) ? link.replace('README.md', 'index.md') : `${repository}/blob/${tag || 'main'}/${path}`
}

// Returns the entry of the sidebar for a path below docs. A directory has an entry for each page.
function entry(text, path) {
  if (path.endsWith('.md')) return { text, link: path.startsWith('..') ? address(path, '.') : `/${address(path, '.')}` }
  const pages = readdirSync(path).map(name => join(path, name))
  return { text, collapsed: true, items: pages.map(page => entry(readFileSync(page, 'utf8').match(/^# (.+)/m)[1], page)) }
}

// Returns the sidebar for the README.md of a directory, which is a table of contents: each heading is a section.
function menu(directory) {
  const sections = []
  for (const [, heading, text, link] of readFileSync(join(directory, 'README.md'), 'utf8').matchAll(/^## (.+)|^- \[(.+)\]\((.+)\)$/gm)) {
    if (heading) sections.push({ text: heading, collapsed: sections.length > 0, items: [] })
    else sections.at(-1).items.push(entry(text, join(directory, link)))
  }
  return sections
}

// Released messages link to some design pages outside of design/, so each of them names its sidebar. The first match counts.
const design = menu('design')
const links = items => items.flatMap(item => (item.items ? links(item.items) : [item.link]))
const sidebar = { ...Object.fromEntries(links(design).map(link => [link, design])), '/design/': design, '/': menu('.') }

export default defineConfig({
  title: 'Drover',
  description: 'Cluster API bootstrap and control-plane provider for RKE2',
  base,
  outDir: '../dist/docs',
  // The plugin's output has long lines, and the end of a line often matters most.
  head: [['style', {}, '.vp-doc div[class*=language-] pre code { white-space: pre-wrap !important; text-indent: 12ch hanging each-line; width: auto !important; font-size: 12.5px !important }']],
  rewrites: { 'README.md': 'index.md', ':folder/README.md': ':folder/index.md' },
  markdown: {
    anchor: { slugify: slug }, // as on GitHub
    config(md) {
      // The site of a tag exists only with its release, so it omits what the pages say about the time before.
      md.core.ruler.before('normalize', 'released', state => {
        if (!tag) return
        state.src = state.src.replace(/<!-- before the release -->.*?<!-- end -->/gs, '')
        state.src = state.src.replaceAll(`${repository}/blob/main/`, `${repository}/blob/${tag}/`)
      })
      md.core.ruler.push('relative_links', ({ tokens, env }) => {
        for (const link of tokens.flatMap(token => token.children ?? []).filter(token => token.type === 'link_open'))
          link.attrSet('href', address(link.attrGet('href'), join(env.relativePath, '..')))
      })
      // Braces in the pages are those of cloud-init and Prometheus, not of Vue.
      for (const rule of ['text', 'code_inline']) {
        const render = md.renderer.rules[rule]
        md.renderer.rules[rule] = (...token) => render(...token).replaceAll('{{', '&#123;&#123;')
      }
    },
  },
  themeConfig: {
    nav: [
      { text: 'Quickstart', link: '/quickstart' },
      { text: 'Manual', link: '/' },
      { text: 'Troubleshooting', link: '/operate/' },
      { text: 'Design and development', link: '/design/' },
      ...(tag ? [{ text: tag, link: `${repository}/releases/tag/${tag}` }] : []),
    ],
    sidebar,
    outline: 'deep',
    search: { provider: 'local' },
    socialLinks: [{ icon: 'github', link: repository }],
  },
})
